/** Two nodes with a replicated Redis, a floating address and a web server beside its primary, and a proxy on each node. */
import { expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { clone, colocation, group, order, set, type Configuration } from '../../../support/cib-configuration.ts';
import { configure, eventually, sh } from '../../lab/support/cluster/resource-site.ts';
import { openControlNode } from '../../lab/support/packages/control-node.ts';

const serviceAddress = '10.77.0.100';

const redis = `<primitive id="db" class="ocf" provider="heartbeat" type="redis"><operations>
  <op id="db-start" name="start" interval="0" timeout="30s"/>
  <op id="db-demote" name="demote" interval="0" timeout="30s"/>
  <op id="db-primary" name="monitor" interval="5s" role="Master"/>
  <op id="db-replica" name="monitor" interval="6s" role="Slave"/></operations></primitive>`;
const address = `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
  ${set('instance_attributes', 'vip-parameters', { ip: serviceAddress, cidr_netmask: '24' })}</primitive>`;

export const unitResource = (id: string): string => `<primitive id="${id}" class="systemd" type="${id}"/>`;

export const database = {
  properties: { 'node-health-strategy': 'migrate-on-red' },
  resources: [
    clone('db-clone', redis, { promotable: 'true', notify: 'true' }),
    clone('proxy-clone', unitResource('proxy')),
    group('front', address, unitResource('web')),
  ].join(''),
  constraints:
    colocation('front', 'db-clone', 'score="INFINITY" with-rsc-role="Master"') +
    order('db-clone', 'front', 'first-action="promote" then-action="start"'),
} satisfies Configuration;

const unit = `[Service]
ExecStartPre=/bin/sh -c '[ ! -e /var/lib/%N.lock ] || { echo "/var/lib/%N.lock exists"; exit 1; }'
ExecStart=/bin/sleep infinity
`;

/** The cluster runs and is enabled, and muster is not installed yet. */
export async function databaseSite(): Promise<Lab> {
  const lab = await Lab.create({ nodes: 2, suite: 'trixie-server', daemons: 'dummy-pcsd' });
  for (const node of lab.nodes) {
    for (const name of ['web', 'proxy', 'backup']) await node.write(`/etc/systemd/system/${name}.service`, unit);
    await node.write('/etc/redis/redis.conf', 'protected-mode no\nrepl-diskless-sync-delay 0\ndir /var/lib/redis\n');
    await node.boot();
    await node.waitForBoot();
    await node.systemctl('enable', '--now', 'nftables', 'corosync', 'pacemaker');
  }
  await openControlNode(lab);
  await eventually(() => configure(lab.node('n1'), database));
  await eventually(() => expectService(lab.node('n1')));
  return lab;
}

/** Only a primary accepts a write. */
export async function expectService(client: LabNode): Promise<void> {
  expect(await sh(client, `timeout 5 redis-cli -h ${serviceAddress} set key value`)).toBe('OK');
  expect(await sh(client, 'crm_resource --resource web --locate')).toContain('is running on');
}
