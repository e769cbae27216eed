import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { packageLives } from '../../lab/support/beside-enable/events/package.ts';

compareBesideEnable(packageLives);
