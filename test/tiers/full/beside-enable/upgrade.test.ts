import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { upgradeLives } from '../../lab/support/beside-enable/events/upgrade.ts';

compareBesideEnable(upgradeLives);
