import { expect, it } from 'vitest';
import { checkUnitSettings } from '../../../../src/advice/next-boot/units/unit-settings.ts';
import { crmMonOf, runs } from '../../resources/support/cluster.ts';
import { primitive } from '../../support/cib.ts';
import {
  appUnit,
  clusterDown,
  file,
  fs,
  site,
  together,
  unitFile,
  verdictOn,
  type Row,
} from '../support/resource-site.ts';
import { askNode, type Setup } from '../support/running-node.ts';

const fails = 'would-not-start';
const needs = (path: string): Setup => unitFile(`[Service]\nEnvironmentFile=${path}`);
const after = (agent: string, parameters = {}): Setup => site(primitive('first', agent, parameters) + fs + appUnit);
const here = (role: string): Setup => site(fs + appUnit, { shown: runs('fs', 'n1', role) + runs('app', 'n1') });
const link = primitive('link', 'ocf:heartbeat:symlink', { link: '/etc/app', target: '/opt/app' });

it.each<Row>([
  ['on the storage of the peer', 'limit', needs('/srv/env')],
  ['beside that storage', fails, needs('/srv2/env')],
  ...['Started', 'Promoted', 'Master'].map((role): Row => [
    `on storage that is ${role} here`,
    fails,
    needs('/srv/env'),
    here(role),
  ]),
  ['on storage that is leaving', 'limit', needs('/srv/env'), here('Stopping')],
  ['on storage of a cluster that is down', 'limit', needs('/srv/env'), clusterDown],
  ['on storage whose folder is a link', 'limit', needs('/data/env'), { symlinks: { '/srv': 'data' } }],
  ['behind a link of the cluster', 'limit', needs('/etc/app/env'), file('/etc/app/old'), site(link + appUnit)],
  ['on a mount unit of the cluster', 'limit', needs('/opt/app/env'), after('systemd:opt-app.mount')],
  ['in a place that an earlier agent names', 'limit', needs('/opt/app/env'), after('ocf:lab:X', { at: '/opt/app' })],
  ['in such a place that has files', 'unknown', needs('/opt/env'), after('ocf:lab:X', { at: '/opt' }), file('/opt/x')],
  [
    'that an earlier unit names',
    'limit',
    needs('/opt/env'),
    after('systemd:a'),
    unitFile('[Service]\nExecStart=touch /opt/env', 'a.service'),
  ],
  ['that a later agent names', fails, needs('/opt/env'), site(appUnit + primitive('b', 'ocf:lab:X', { at: '/opt' }))],
  ...['systemd:a', 'ocf:heartbeat:ZFS', 'ocf:heartbeat:anything'].map((agent): Row => [
    `after ${agent}`,
    'unknown',
    needs('/opt/env'),
    after(agent),
  ]),
  ...['ocf:pacemaker:Dummy', 'ocf:linbit:drbd'].map((agent): Row => [
    `after ${agent}`,
    fails,
    needs('/opt/env'),
    after(agent),
  ]),
  ...['/usr', '/bin', '/sbin', '/lib', '/lib64'].map((folder): Row => [
    `in ${folder}`,
    fails,
    needs(`${folder}/env`),
    after('systemd:a'),
  ]),
  [
    'on a mount of the boot that is missing',
    'unknown',
    needs('/opt/env'),
    file('/etc/fstab', 'nas:/a /opt nfs nofail'),
    { enabled: ['opt.mount'], units: { 'opt.mount': { activeState: 'failed' } } },
  ],
])('a missing file %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(fs + appUnit), ...setups)).toBe(verdict);
});

it('raises no alarm if the storage leaves during the check', async () => {
  const views = ['n1', 'n2'].map(node => crmMonOf({ shown: runs('fs', node) + runs('app', node) }));
  const moving = {
    get stdout(): string {
      return views.shift() ?? '';
    },
  };
  const setup = together(site(fs + appUnit), needs('/srv/env'), { commands: { crm_mon: moving } });
  expect(await askNode(setup, checkUnitSettings)).toMatchObject({ status: 'passed' });
});
