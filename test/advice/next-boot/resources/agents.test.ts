import { expect, it } from 'vitest';
import { buildSandboxedCommand } from '../../../../src/advice/next-boot/resources/agent-sandbox.ts';
import { bans } from '../../resources/support/cluster.ts';
import { primitive } from '../../support/cib.ts';
import {
  app,
  appAgent,
  avoiding,
  file,
  fs,
  inStandby,
  programs,
  runningOn,
  site,
  together,
  validates,
  verdictOn,
  type Row,
} from '../support/resource-site.ts';
import { forecastSetup, type Setup } from '../support/running-node.ts';

const hangs = validates({ takes: Infinity });
const many = (count: number, agentOf: (index: number) => string, parameter = '/bin/'): Setup =>
  site(
    Array.from({ length: count }, (_, index) =>
      primitive(`app${index}`, agentOf(index), { path: parameter + String(index) }),
    ).join(''),
  );
const validations = async (...setups: Setup[]) =>
  (await forecastSetup(together(...setups))).calls.filter(call => call.includes('--validate'));

it.each<Row>([
  ['is content', 'starts'],
  ['is not executable', 'resource-not-installed', { modes: { [appAgent]: 0o644 } }],
  ['lacks a file in standby', 'unknown', site(app, inStandby), validates({ exitCode: 5, stderr: 'no /opt/app' })],
  ['takes 17s', 'starts', validates({ takes: 17_000 })],
  ['takes 19s', 'unknown', validates({ takes: 19_000 })],
  ['is banned here', 'unknown', site(app, { besides: bans(['cli-ban-app-on-n1', 'app', 'n1']) })],
  ['is banned on the peer', 'starts', site(app, { besides: bans(['cli-ban-app-on-n2', 'app', 'n2']) })],
  ['avoids this node', 'starts', site(app, avoiding('app', 'n1'))],
])('an agent that %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(app), ...setups)).toBe(verdict);
});

it.each([
  [{ takes: Infinity }, 'the agent of app (ocf:lab:Service) has not answered in time'],
  [{ exitCode: undefined, signal: 'SIGKILL' }, 'not checked: the software of app (its agent was cut short)'],
  [{ exitCode: undefined, spawnError: 'ENOENT' }, 'muster cannot ask the agent of app without unshare'],
  [{ exitCode: 1, stderr: 'unshare: refused' }, 'muster cannot isolate the agent of app: unshare: refused'],
  [{ exitCode: 1, stderr: 'setpriv: refused' }, 'muster cannot isolate the agent of app: setpriv: refused'],
  [{ exitCode: 125, stderr: 'mount: refused' }, 'muster cannot isolate the agent of app: mount: refused'],
])('does not take %o for sound', async (answer, doubt) => {
  expect((await forecastSetup(together(site(app), validates(answer)))).unknown).toEqual([doubt]);
});

it('asks for the checks of this node, in the sandbox', async () => {
  const command =
    'OCF_CHECK_LEVEL=10 CIB_file=/var/lib/pacemaker/cib/cib.xml crm_resource --validate --resource app -V';
  expect(await validations(site(app))).toEqual([buildSandboxedCommand([command]).join(' ')]);
});

it.each(['systemd:app', 'ocf:pacemaker:remote', 'lsb:app', 'stonith:app'])('does not run %s', async agent => {
  expect(await validations(site(primitive('app', agent)), programs('/etc/init.d/app', '/usr/sbin/app'))).toEqual([]);
});

it('finds a missing agent beside one that hangs', async () => {
  expect(await verdictOn(site(app + primitive('old', 'lsb:old')), hangs)).toBe('resource-not-installed');
});

it('reports a timeout only for agents that have had their full time limit', async () => {
  const { unknown } = await forecastSetup(
    together(
      many(9, index => `ocf:lab:A${index}`),
      hangs,
    ),
  );
  const counts = ['in time', 'cut short', 'no time'].map(
    words => unknown.filter(doubt => doubt.includes(words)).length,
  );
  expect(counts).toEqual([4, 4, 1]);
});

it.each([
  [5, 'word', 1, 'starts'],
  [4, '/bin/', 4, 'starts'],
  [5, '/bin/', 4, 'limit'],
])('of %i resources that differ in a %s, it validates %i', async (count, parameter, asked, verdict) => {
  const setup = many(count, () => 'ocf:lab:Service', parameter);
  expect([(await validations(setup)).length, await verdictOn(setup)]).toEqual([asked, verdict]);
});

const configured = primitive('app', 'ocf:lab:Service', { settings: '/etc/app' });

it.each<[string, number, Setup]>([
  ['another resource', 0, site(configured + primitive('other', 'systemd:other'))],
  ['a new parameter', 1, site(configured.replace('/etc/app', '/etc/new'))],
  ['a new agent', 1, { changed: [appAgent] }],
  ['a new program', 1, { changed: ['/usr/bin'] }],
  ['a file that has come', 1, file('/etc/app')],
  ['a takeover', 0, site(configured, { shown: runningOn('n1', 'app') })],
  ['a standby', 0, site(configured, inStandby)],
])('after %s, monitoring runs the agent %i times', async (_, count, change) => {
  const monitored = together(site(configured), { isQuick: true, written: new Map() });
  await forecastSetup(monitored);
  expect(await validations(monitored, { it: 'path: /etc' }, change)).toHaveLength(count);
});

it('runs the agent again when its storage has come', async () => {
  const monitored = together(site(fs + app), { isQuick: true, written: new Map() });
  await forecastSetup(monitored);
  const active = site(fs + app, { shown: runningOn('n1', 'fs', 'app') });
  expect(await validations(monitored, { it: 'path: /etc' }, active)).toHaveLength(1);
});

it('keeps the alarm of an agent that hangs', async () => {
  const monitored = together(site(app), { written: new Map() });
  await verdictOn(monitored, validates({ exitCode: 5, stderr: 'no /opt/app' }));
  expect(await verdictOn(monitored, hangs)).toBe('resource-not-installed');
});

it('clears an alarm as soon as the agent succeeds', async () => {
  const monitored = together(site(app), { isQuick: true, written: new Map() });
  expect(await verdictOn(monitored, validates({ exitCode: 5, stderr: 'no /opt/app' }))).toBe('resource-not-installed');
  expect(await verdictOn(monitored)).toBe('starts');
});

it('states that it cannot check the resources of a remote node', async () => {
  const { limits } = await forecastSetup({ file: 'services: [pacemaker_remote]' });
  expect(limits).toEqual(['the resources, because a remote node has no copy of the CIB']);
});
