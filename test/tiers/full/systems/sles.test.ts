import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { listMainEvents } from '../../lab/support/beside-enable/events/family.ts';
import { sles } from '../../lab/support/families.ts';
import { testNodeLifecycle } from '../support/life-of-a-node.ts';

testNodeLifecycle(sles);
compareBesideEnable([listMainEvents(sles)]);
