import { expect, it } from 'vitest';
import { primitive } from '../../support/cib.ts';
import { file, fs, programs, site, verdictOn, type Row } from '../support/resource-site.ts';
import type { Setup } from '../support/running-node.ts';

it.each<[string, Setup]>([
  ['lsb:app', programs('/etc/init.d/app')],
  ['lsb:/opt/app', programs('/opt/app')],
  ['service:app', programs('/etc/init.d/app')],
  ['service:app', { units: { 'app.service': {} } }],
  ['nagios:check_tcp', programs('/usr/lib/nagios/plugins/check_tcp')],
  ['stonith:fence_ipmilan', programs('/usr/sbin/fence_ipmilan')],
  ['stonith:external/sbd', programs('/usr/lib64/stonith/plugins/external/sbd')],
  ['stonith:ssh', file('/usr/lib/x86_64-linux-gnu/stonith/plugins/stonith2/ssh.so')],
  ['stonith:ssh', file('/usr/lib/aarch64-linux-gnu/stonith/plugins/stonith2/ssh.so')],
])('the agent %s has to be installed', async (agent, installed) => {
  const cluster = site(primitive('app', agent));
  expect([await verdictOn(cluster), await verdictOn(cluster, installed)]).toEqual(['resource-not-installed', 'starts']);
});

it.each<Row>([
  ['of an unknown class', 'unknown', site(primitive('app', 'upstart:app'))],
  [
    'on shared storage',
    'limit',
    site(fs + primitive('app', 'lsb:app')),
    { symlinks: { '/etc/init.d/app': '/srv/app' } },
  ],
])('an agent %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(...setups)).toBe(verdict);
});
