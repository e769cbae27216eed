import { compareBesideEnable } from '../support/beside-enable/compare.ts';
import { restartLives } from '../support/beside-enable/events/restart.ts';
import { siteLives } from '../support/beside-enable/events/site.ts';
import { stopOrderLives } from '../support/beside-enable/events/stop-order.ts';

compareBesideEnable([...siteLives, ...restartLives, ...stopOrderLives]);
