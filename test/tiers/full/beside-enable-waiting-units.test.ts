import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { waitingUnitLives } from '../lab/support/beside-enable/waiting-unit-events.ts';

compareBesideEnable(waitingUnitLives);
