import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { deploy } from '../../lab/support/site.ts';

const file = '/etc/muster/muster.yaml';
const valid = `version: 1
prerequisites:
  db: { command: [sh, -c, 'echo "key $0 refused" >&2; test -e /run/go', hunter2] }
`;
const mistyped = 'version: 1\nprerequisites:\n  db: { command: "mytool hunter2", { hunter2: 1 }: 2 }\n';

let lab: Lab;
let node: LabNode;

beforeAll(async () => {
  lab = await Lab.create({ daemons: 'dummy' });
  node = lab.node('n1');
  await deploy(node, { config: valid });
  await node.write(file, valid, 0o600);
  await node.boot();
});
afterAll(() => lab.down());

function journalSays(words: string): Promise<true> {
  return poll(words, 60_000, async () => ((await node.journal('muster.service')).includes(words) ? true : undefined));
}

it('a password in a file of root alone reaches no journal, console or record, valid or not', async () => {
  await journalSays('sh … exited with 1: *** *** ***');
  await node.write(file, mistyped, 0o600);
  await node.systemctl('kill', '--kill-who=main', '-s', 'HUP', 'muster');
  await journalSays('does not apply to this run');
  await node.write('/run/go', '');
  await node.waitForUnit('muster.service', 'active', 60_000);
  await node.systemctl('restart', 'muster');
  await journalSays('last-valid-used');

  const records = await node.execChecked(['sh', '-c', 'cat /run/muster/state.json /var/lib/muster/boots/*']);
  const monitoring = (await node.muster(['status', '--check'])).stdout;
  for (const text of [await node.journal(), records, monitoring]) {
    expect(text).toContain(`${file}:3:`);
    expect(text).not.toContain('hunter2');
  }
  expect(await node.console()).not.toContain('hunter2');

  const onTerminal = await node.exec(['script', '--quiet', '--command', 'muster check', '/dev/null']);
  expect(onTerminal.stdout).toContain('db: { command: "mytool hunter2"');
});
