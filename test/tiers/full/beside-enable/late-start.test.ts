import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { lateStartLives } from '../../lab/support/beside-enable/events/late-start.ts';

compareBesideEnable(lateStartLives);
