import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { systemSettingLives } from '../../lab/support/beside-enable/events/system-settings.ts';

compareBesideEnable(systemSettingLives);
