import { describeSystemd } from '../../system/systemd/contract/contract.ts';
import { openVirtualWorld } from './virtual-world.ts';

describeSystemd('the virtual systemd', openVirtualWorld);
describeSystemd('the virtual systemd with the signals of 239', () => openVirtualWorld({ isOf239: true }));
