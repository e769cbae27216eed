import type { Lab } from '../../../harnesses/lab/lab.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';

/** The nodes' second ring is IPv6, on a switch of its own. */
export const secondAddress = ({ name }: LabNode): string => `fd78::${name.slice(1)}`;

export async function addSecondRing({ box, nodes }: Lab): Promise<void> {
  await box.runChecked(['ip', 'link', 'add', 'switch2', 'type', 'bridge']);
  await box.runChecked(['ip', 'link', 'set', 'switch2', 'up']);
  for (const node of nodes) {
    const cable = ['type', 'veth', 'peer', 'name', 'host1', 'netns', node.name];
    await box.runChecked(['ip', 'link', 'add', `second-${node.name}`, ...cable]);
    await box.runChecked(['ip', 'link', 'set', `second-${node.name}`, 'master', 'switch2', 'up']);
    await box.runChecked(['ip', '-n', node.name, 'link', 'set', 'host1', 'up']);
    await box.runChecked([
      'ip',
      '-n',
      node.name,
      'address',
      'add',
      `${secondAddress(node)}/64`,
      'dev',
      'host1',
      'nodad',
    ]);
  }
}

export async function cutSecondRing({ box, name }: LabNode): Promise<void> {
  await box.runChecked(['ip', 'link', 'set', `second-${name}`, 'down']);
}
