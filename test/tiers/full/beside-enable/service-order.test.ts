import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { serviceOrderLives } from '../../lab/support/beside-enable/events/service-order.ts';

compareBesideEnable(serviceOrderLives);
