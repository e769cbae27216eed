import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { listMainEvents } from '../../lab/support/beside-enable/events/family.ts';
import { rhel8 } from '../../lab/support/families.ts';
import { testNodeLifecycle } from '../support/life-of-a-node.ts';

testNodeLifecycle(rhel8);
compareBesideEnable([listMainEvents(rhel8)]);
