import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { passedOnStopLives } from '../lab/support/beside-enable/passed-on-stop-events.ts';
import { waitingUnitLives } from '../lab/support/beside-enable/waiting-unit-events.ts';

compareBesideEnable([...waitingUnitLives, ...passedOnStopLives]);
