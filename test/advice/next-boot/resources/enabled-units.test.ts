import { expect, it } from 'vitest';
import { createNodeFacts } from '../../../../src/advice/checks/node-facts.ts';
import { checkEnabledResourceUnits } from '../../../../src/advice/next-boot/resources/enabled-units.ts';
import { emptyFileSystem } from '../../../../src/commands/rehearse/fake-checks.ts';
import { clone, service } from '../../../support/cib-configuration.ts';
import { cib, primitive } from '../../support/cib.ts';
import { fakeSystemd } from '../../support/fake-systemd.ts';
import { config } from '../../support/node.ts';
import {
  appUnit,
  avoiding,
  clusterDown,
  file,
  fs,
  programs,
  runningOn,
  site,
  together,
  unitFile,
  verdictOn,
  type Row,
} from '../support/resource-site.ts';
import { forecastSetup, type Setup } from '../support/running-node.ts';

const harms = 'resource-enabled';
const enabled = (name: string): Setup => ({ enabled: [`${name}.service`] });
const behind = (type: string, parameters = {}): Setup =>
  site(fs + primitive('app', `ocf:heartbeat:${type}`, parameters));
const umbrella = unitFile('[Service]\nExecStart=/bin/true', 'postgresql.service');
const early: Setup = { units: { 'pacemaker.service': { activeEnterAt: 9 }, 'redis.service': { activeEnterAt: 8 } } };

it.each<Row>([
  ['is enabled', harms],
  ['is enabled while the cluster is down', harms, clusterDown],
  ['is disabled', 'starts', { enabled: [], units: { 'app.service': { unitFileState: 'disabled' } } }],
  [
    'is wanted by an enabled one',
    harms,
    enabled('a'),
    { units: { 'a.service': { wants: ['app.service'] }, 'app.service': {} } },
  ],
  ['belongs to a clone', 'starts', site(appUnit, { resources: clone('both', appUnit) })],
  ['belongs to a disabled resource', 'starts', site(service('first', { 'target-role': 'Stopped' }) + appUnit)],
  ['may run only here', 'starts', site(appUnit, avoiding('app', 'n2'))],
  ['has no peer', 'starts', file('/var/lib/pacemaker/cib/cib.xml', cib(appUnit)), clusterDown],
  ['is an init script', harms, site(primitive('app', 'lsb:app')), programs('/etc/init.d/app')],
  ...['ExecStart', 'EnvironmentFile', 'WorkingDirectory'].map((key): Row => [
    `has its ${key} on shared storage`,
    'unknown',
    unitFile(`[Service]\n${key}=/srv/a`),
  ]),
  ...['Condition', 'Assert'].map((key): Row => [
    `has a ${key} on shared storage`,
    'unknown',
    unitFile(`[Unit]\n${key}PathExists=/srv/a`),
  ]),
  ['has only an argument on shared storage', harms, unitFile('[Service]\nExecStart=serve /srv/a')],
])('the unit of a resource %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(fs + appUnit), enabled('app'), ...setups)).toBe(verdict);
});

it.each<Row>([
  ['nginx', harms, behind('nginx'), enabled('nginx')],
  ['nginx with its usual file', harms, behind('nginx', { configfile: '/etc/nginx/nginx.conf' }), enabled('nginx')],
  ['apache2', harms, behind('apache', { configfile: '/etc/apache2/apache2.conf' }), enabled('apache2')],
  ['httpd', harms, behind('apache', { configfile: '/etc/httpd/conf/httpd.conf' }), enabled('httpd')],
  ['nfs-server', harms, behind('nfsserver'), enabled('nfs-server')],
  ['nginx with another file', 'unknown', behind('nginx', { configfile: '/etc/a' }), enabled('nginx')],
  ['nginx with options', 'unknown', behind('nginx', { options: '-g x' }), enabled('nginx')],
  ['an edited nginx', 'unknown', behind('nginx'), enabled('nginx'), unitFile('', 'nginx.service')],
  ['nginx with shared settings', 'unknown', behind('nginx'), enabled('nginx'), { symlinks: { '/etc/nginx': '/srv' } }],
  ['redis', 'unknown', behind('redis'), enabled('redis')],
  ['a redis that pacemaker has left alone', 'starts', behind('redis'), enabled('redis'), early],
  [
    'a redis that has ended',
    'unknown',
    behind('redis'),
    enabled('redis'),
    early,
    { units: { 'redis.service': { subState: 'exited' } } },
  ],
  [
    'a redis that it may have adopted',
    'unknown',
    site(primitive('app', 'ocf:heartbeat:redis'), { shown: runningOn('n1', 'app') }),
    enabled('redis'),
    early,
  ],
  ['postgresql without instances', 'starts', behind('pgsql'), enabled('postgresql'), umbrella],
  [
    'postgresql with one',
    'unknown',
    behind('pgsql'),
    enabled('postgresql'),
    umbrella,
    { units: { 'postgresql.service': { wants: ['postgresql@15-main.service'] } } },
  ],
])('behind an OCF agent, the boot starts %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(...setups)).toBe(verdict);
});

it('says what the boot would do, and how to prevent it', async () => {
  expect(await forecastSetup(together(site(appUnit), enabled('app')))).toMatchObject({
    summary: 'this node would start app while a peer runs it',
    reasons: [{ remedy: 'leave its start to the cluster: systemctl disable app.service' }],
  });
});

it('names a unit behind an OCF agent once, whatever its aliases', async () => {
  const unit = { id: 'mariadb.service', unitFileState: 'enabled' };
  const systemd = fakeSystemd({ 'mariadb.service': unit, 'mysql.service': unit });
  const files = { ...emptyFileSystem, read: () => Promise.resolve(cib(primitive('db', 'ocf:heartbeat:mysql'))) };
  expect(await checkEnabledResourceUnits(createNodeFacts(config(''), { systemd, files }))).toMatchObject([
    { severity: 'warning', message: expect.stringMatching(/^mariadb.service is enabled, .* starts the same program/) },
  ]);
});
