/** A node in memory with start scripts. All its files are executable. */
import { createNodeFacts } from '../../../../src/advice/checks/node-facts.ts';
import { checkOtherClusterStarters } from '../../../../src/advice/start-scripts/findings.ts';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import { memoryTree, type MemoryTree } from '../../../commands/install/support/memory-tree.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { fakeSystemd, type FakeUnit } from '../../support/fake-systemd.ts';
import { config, node } from '../../support/node.ts';

export type Texts = Readonly<Record<string, string>>;
export const etc = '/etc/systemd/system';
export const start = 'systemctl start pacemaker';

export function enabledUnit(lines: string, name = 'old.service'): Texts {
  return { [`${etc}/${name}`]: `[Service]\n${lines}\n`, [`${etc}/multi-user.target.wants/${name}`]: '' };
}

export function scriptUnit(script: string, lines = 'Type=oneshot'): Texts {
  return { ...enabledUnit(`ExecStart=/opt/old start\n${lines}`), '/opt/old': script };
}

interface Options {
  readonly file?: string;
  readonly units?: Readonly<Record<string, FakeUnit>>;
  readonly change?: (tree: MemoryTree) => void;
}

export function findingsOn(texts: Texts, { file, units, change }: Options = {}): Promise<Finding[]> {
  const files = memoryTree();
  for (const [path, text] of Object.entries({ '/proc/sys/kernel/hostname': 'n1\n', ...texts }))
    files.put(path, text, 0o755);
  change?.(files);
  const clock = createVirtualClock();
  const facts = createNodeFacts(config(file), { files, systemd: fakeSystemd(node(units)) });
  return clock.run(checkOtherClusterStarters(facts, { clock, signal: new AbortController().signal }));
}

/** Returns each `FILE:LINE` that the findings name. */
export async function placesOn(texts: Texts, options?: Options): Promise<string[]> {
  return (await findingsOn(texts, options)).flatMap(({ message }) => message.match(/\S+:\d+/g) ?? message);
}
