import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { gateEndLives } from '../../lab/support/beside-enable/events/gate-ends.ts';

compareBesideEnable(gateEndLives);
