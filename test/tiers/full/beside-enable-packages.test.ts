import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { packageLives } from '../lab/support/beside-enable/package-events.ts';

compareBesideEnable(packageLives);
