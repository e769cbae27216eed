import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy } from './support/boot.ts';

const slow = { starts: [{ takes: 60_000 }] } as const;
const hook: VirtualUnit = { name: 'hook.service', before: [corosync], ...slow };
const script: VirtualUnit = { name: 'script.service', ...slow };
const exporter: VirtualUnit = { name: 'exporter.service', after: [pacemaker] };
const usual = {
  requester: hook.name,
  command: 'reload exporter',
  service: 'exporter',
  after: [pacemaker],
  dataAt: 0,
  own: '',
};

test.each([
  { ...usual, what: 'a unit ahead of the cluster waits for it', passes: true },
  { ...usual, what: 'another unit waits for it', requester: script.name, passes: false },
  { ...usual, what: 'nobody waits for the request', command: '--no-block restart exporter', passes: false },
  { ...usual, what: 'a prerequisite is missing', dataAt: 70_000, passes: false },
  { ...usual, what: 'its own prerequisite is missing', service: '{ unit: exporter, requires: [late] }', passes: true },
  { ...usual, what: 'its own file orders it after pacemaker', own: `After=${pacemaker}`, passes: false },
  { ...usual, what: 'it waits for another job too', after: [pacemaker, script.name], passes: false },
])(
  'a service passes the gate if $what: $passes',
  async ({ requester, command, service, after, dataAt, own, passes }) => {
    const late = service.includes('late') ? '  late: { path: /srv/late }' : '';
    const node = await lateBy(dataAt, {
      file: `version: 1
prerequisites:
  data: { path: /srv/data }
${late}
services: [corosync, pacemaker, ${service}]`,
      gated: [exporter.name],
      enabled: [hook, script, { ...exporter, after }],
    });
    const { files } = node.world.host;
    files.put(generatedDropInPath(exporter.name), { text: `[Unit]\nAfter=${pacemaker}\n` });
    files.put((await node.ports.systemd.unit(exporter.name)).fragmentPath, { text: `[Unit]\n${own}\n` });
    files.put('/proc/77/comm', { text: 'systemctl\n' });
    files.put('/proc/77/cmdline', { text: `systemctl ${command} `.replaceAll(' ', '\0') });
    files.put('/proc/77/cgroup', { text: `0::/system.slice/${requester}\n` });
    node.at(80_000, () => files.put('/srv/late'));
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(exporter.name).map(time => time < 10_000)).toEqual([passes]);
  },
);

test.each([
  { requester: hook.name, passes: true },
  { requester: script.name, passes: false },
])('after the gate has opened, a request of $requester releases a service: $passes', async ({ requester, passes }) => {
  const node = await lateBy(0, {
    file: 'version: 1\nservices: [corosync, pacemaker, exporter]',
    gated: [exporter.name],
    enabled: [{ ...hook, after: [corosync], before: [pacemaker] }, script, exporter],
  });
  const { files } = node.world.host;
  files.put(generatedDropInPath(exporter.name), { text: `[Unit]\nAfter=${pacemaker}\n` });
  node.at(5000, () => {
    files.put('/proc/77/comm', { text: 'systemctl\n' });
    files.put('/proc/77/cmdline', { text: 'systemctl\0restart\0exporter\0' });
    files.put('/proc/77/cgroup', { text: `0::/system.slice/${requester}\n` });
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(exporter.name).map(time => time < 10_000)).toEqual([passes]);
});
