import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { serviceWaitLives } from '../../lab/support/beside-enable/events/service-waits.ts';

compareBesideEnable(serviceWaitLives);
