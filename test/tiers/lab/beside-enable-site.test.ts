import { compareBesideEnable } from './support/beside-enable/compare.ts';
import { restartLives } from './support/beside-enable/restart-events.ts';
import { siteLives } from './support/beside-enable/site-events.ts';
import { stopOrderLives } from './support/beside-enable/stop-order-events.ts';

compareBesideEnable([...siteLives, ...restartLives, ...stopOrderLives]);
