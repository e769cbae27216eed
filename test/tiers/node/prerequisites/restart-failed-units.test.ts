import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { addUnit, deploy } from '../../lab/support/site.ts';

/** A login unit, and the recipe for NFS of docs/prerequisites.md. */
const config = `version: 1
prerequisites:
  portals: { tcp: "127.0.0.1:3260" }
  iscsi-login: { unit: open-iscsi.service, start: true, after: [portals] }
  nfs-server: { tcp: "127.0.0.1:2049" }
  nfs-mount: { unit: srv-shared.mount, start: true, after: [nfs-server] }
  nfs-data: { mount: /srv/shared, after: [nfs-mount] }
`;
/** Gives up without the SAN, as iscsiadm does after two minutes. */
const login = '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/usr/bin/test -e /run/san\n';
/** Cannot be mounted without its layers. */
const mount = '[Mount]\nWhat=overlay\nWhere=/srv/shared\nType=overlay\nOptions=lowerdir=/run/export/a:/run/export/b\n';

let lab: Lab;
let node: LabNode;
beforeAll(async () => {
  lab = await Lab.create({ daemons: 'dummy' });
  node = lab.node('n1');
  await deploy(node, { config });
  await addUnit(node, 'open-iscsi.service', login);
  await addUnit(node, 'srv-shared.mount', mount);
  await node.boot();
});
afterAll(() => lab.down());

it('a login and a mount that failed before the storage was up are retried, and the cluster starts', async () => {
  await node.waitForUnit('open-iscsi.service', 'failed');
  await node.waitForUnit('srv-shared.mount', 'failed');
  expect((await node.unit('corosync.service')).activeState).toBe('inactive');
  await node.execChecked(['mkdir', '-p', '/run/san', '/run/export/a', '/run/export/b']);
  for (const port of ['3260', '2049'])
    await node.execChecked(['systemd-run', '--quiet', 'nc', '-l', '-k', '127.0.0.1', port]);
  await node.waitForUnit('pacemaker.service', 'active', 60_000);
  for (const unit of ['open-iscsi.service', 'srv-shared.mount'])
    expect((await node.unit(unit)).activeState).toBe('active');
});
