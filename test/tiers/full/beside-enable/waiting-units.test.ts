import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { passedOnStopLives } from '../../lab/support/beside-enable/events/passed-on-stop.ts';
import { stopWhileUnparkingLives } from '../../lab/support/beside-enable/events/stop-while-unparking.ts';
import { waitingUnitLives } from '../../lab/support/beside-enable/events/waiting-unit.ts';

compareBesideEnable([...waitingUnitLives, ...passedOnStopLives, ...stopWhileUnparkingLives]);
