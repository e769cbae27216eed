import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { suites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { deploy } from '../support/site.ts';

const conf = '/etc/corosync/corosync.conf';
const config = 'version: 1\n';

/** `corosync -t` prints nothing with `to_stderr: no`. */
describe.each(suites)('why corosync of %s refuses its file is found', suite => {
  let lab: Lab;
  let node: LabNode;
  let valid: string;

  beforeAll(async () => {
    lab = await Lab.create({ suite });
    node = lab.node('n1');
    await deploy(node, { config, atBoot: false });
    valid = (await node.read(conf)).replace(/^logging \{[^}]*\}\n/m, '').replace('totem {', 'totem {\n  token: 1');
    await node.boot();
    await node.waitForBoot();
  });

  afterAll(() => lab.down());

  it.each([
    ['in the journal', 'to_syslog: yes'],
    ['in its own file', 'to_syslog: no\n  to_logfile: yes\n  logfile: /var/log/corosync-own.log'],
  ])('%s', async (_, where) => {
    await node.write(conf, `${valid}logging {\n  to_stderr: no\n  ${where}\n}\n`);
    const { stdout, stderr } = await node.muster(['check', '--format', 'json']);
    expect(`${stdout}${stderr}`).toMatch(
      /is not valid; corosync logged: The token timeout parameter \(1 ms\) may not be less than/,
    );
  });
});
