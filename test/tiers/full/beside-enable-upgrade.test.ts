import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { upgradeLives } from '../lab/support/beside-enable/upgrade-events.ts';

compareBesideEnable(upgradeLives);
