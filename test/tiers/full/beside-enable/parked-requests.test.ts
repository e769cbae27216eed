import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { parkedRequestLives } from '../../lab/support/beside-enable/events/parked-requests.ts';

compareBesideEnable(parkedRequestLives);
