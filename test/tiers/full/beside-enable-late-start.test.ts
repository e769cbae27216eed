import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { lateStartLives } from '../lab/support/beside-enable/late-start-events.ts';

compareBesideEnable(lateStartLives);
