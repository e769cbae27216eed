import { expect, it } from 'vitest';
import { appUnit, avoiding, fs, inStandby, site, together, unitFile } from '../support/resource-site.ts';
import { forecastCode, forecastSetup, type Setup } from '../support/running-node.ts';

const says = (stderr: string): Setup => ({ commands: { '…systemd-analyze verify': { exitCode: 1, stderr } } });
const cycle = (unit: string): Setup =>
  says(`a.target: Found ordering cycle on ${unit}/start\na.target: Found dependency on b.service/start\n`);

it.each<[string, string, Setup]>([
  [
    'a missing requirement',
    'would-not-start',
    says('pacemaker.service: Failed to create pacemaker.service/start: Unit no.service not found.'),
  ],
  ['a bad setting', 'would-not-start', says('Unit corosync.service has a bad unit file setting.')],
  ['a cycle through corosync', 'would-not-start', cycle('corosync.service')],
  ...[
    'network.target',
    'basic.target',
    'sysinit.target',
    'sockets.target',
    'local-fs-pre.target',
    'remote-fs.target',
    'srv.mount',
    'muster-gate.service',
  ].map((unit): [string, string, Setup] => [`a cycle through ${unit}`, 'unknown', cycle(unit)]),
  [
    'a cycle through a requisite',
    'would-not-start',
    says(
      'Found ordering cycle on srv.mount/start\nFound ordering cycle on a.service/start\nFound dependency on corosync.service/verify-active',
    ),
  ],
  ['a refused resource', 'would-not-start', together(site(appUnit), says('Unit app.service not found.'))],
  ['the same in standby', 'unknown', together(site(appUnit, inStandby), says('Unit app.service not found.'))],
  [
    'the same of another node',
    'starts',
    together(site(appUnit, avoiding('app', 'n1')), says('Unit app.service not found.')),
  ],
  ['no manager on systemd 249', 'unknown', says('Failed to start up manager.')],
  ['another cycle', 'starts', cycle('cron.service')],
  ['a remark', 'starts', says('/etc/systemd/system/a.service:3: Unknown key name')],
  ['no manager', 'unknown', says('Failed to initialize manager: Permission denied')],
  ['no manager on systemd 239', 'unknown', says('Failed to start manager: Permission denied')],
  ['no tool', 'unknown', { commands: { unshare: { exitCode: undefined, spawnError: 'ENOENT' } } }],
  ['a slow tool', 'unknown', { commands: { unshare: { takes: Infinity } } }],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode(setup)).toBe(answer);
});

it.each([
  ['gets a private /tmp', 'mount -n -t tmpfs tmpfs /tmp'],
  ['cannot move processes', /in \/sys\/fs\/cgroup \S+\/systemd \S+\/unified; do\n.*remount,bind,ro/],
  ['finds the stubs and the installed units', 'cd /run\nexport SYSTEMD_UNIT_PATH=/run/stubs: SYSTEMD_COLORS=0'],
  [
    'builds the whole boot',
    /--man=no --generators=yes "\$@" sh srv.mount default.target corosync.service .* app.service$/,
  ],
])('systemd-analyze %s', async (_, part) => {
  const { calls } = await forecastSetup(together(site(fs + appUnit), unitFile('[Unit]\nRequires=srv.mount')));
  expect(calls.find(call => call.includes('systemd-analyze'))).toMatch(part);
});
