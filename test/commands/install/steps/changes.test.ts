import { expect, test } from 'vitest';
import { summariseChanges, type InstallChange } from '../../../../src/commands/install/steps/changes.ts';

const all = (verb: InstallChange['verb'], ...objects: string[]): InstallChange[] =>
  objects.map(object => ({ verb, object }));

test("a summary counts muster's own files and units, and names whatever is the administrator's", () => {
  const changes: InstallChange[] = [
    ...all('write', '/usr/local/sbin/muster', '/etc/systemd/system/a', '/etc/systemd/system/b'),
    ...all('enable', 'muster-gate.service', 'muster.service', 'muster-guard.service', 'pacemaker.service'),
    ...all('reload', 'the unit files of systemd'),
    { verb: 'disable', object: 'pacemaker.timer', rest: ', because it starts the cluster', isNotable: true },
  ];
  expect(summariseChanges(changes)).toEqual([
    'wrote 3 files under /usr/local and /etc/systemd',
    'enabled muster.service, pacemaker.service and 2 helper units of muster',
    'disabled pacemaker.timer, because it starts the cluster',
  ]);
});

test('a summary names two files and a single helper unit in full', () => {
  const changes = [...all('remove', '/etc/a', '/etc/b'), ...all('disable', 'muster.service', 'muster-gate.service')];
  expect(summariseChanges(changes)).toEqual([
    'removed /etc/a and /etc/b',
    'disabled muster.service and muster-gate.service',
  ]);
});
