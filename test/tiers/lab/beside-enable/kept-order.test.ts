import { compareBesideEnable } from '../support/beside-enable/compare.ts';
import { keptOrderLives } from '../support/beside-enable/events/kept-order.ts';

compareBesideEnable(keptOrderLives);
