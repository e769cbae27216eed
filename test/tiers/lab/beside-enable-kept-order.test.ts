import { compareBesideEnable } from './support/beside-enable/compare.ts';
import { keptOrderLives } from './support/beside-enable/kept-order-events.ts';

compareBesideEnable(keptOrderLives);
