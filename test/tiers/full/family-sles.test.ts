import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { mainEventsOf } from '../lab/support/beside-enable/family-events.ts';
import { sles } from '../lab/support/families.ts';
import { tellLifeOf } from './support/life-of-a-node.ts';

tellLifeOf(sles);
compareBesideEnable([mainEventsOf(sles)]);
