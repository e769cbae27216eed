import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { mainEventsOf } from '../lab/support/beside-enable/family-events.ts';
import { newest } from '../lab/support/families.ts';
import { tellLifeOf } from './support/life-of-a-node.ts';

tellLifeOf(newest);
compareBesideEnable([mainEventsOf(newest)]);
