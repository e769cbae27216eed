import { expect, test } from 'vitest';
import { dbusInterfaces, managerObjectPath } from '../../../../src/system/systemd/dbus/manager.ts';
import { OfflineManager } from '../support/offline-manager.ts';

const systemdSender = ':1.0';

function collectEvents(sender: string, member: string, body: unknown[]): unknown[][] {
  const manager = new OfflineManager();
  const bus = 'org.freedesktop.DBus';
  manager.deliver({
    sender: bus,
    path: '/',
    interface: bus,
    member: 'NameOwnerChanged',
    body: ['org.freedesktop.systemd1', '', systemdSender],
  });

  const events: unknown[][] = [];
  for (const name of ['jobNew', 'jobRemoved', 'unitLoaded', 'reloaded'] as const)
    manager.events.on(name, (...values: unknown[]) => events.push([name, ...values]));
  manager.deliver({ sender, path: managerObjectPath, interface: dbusInterfaces.manager, member, body });
  return events;
}

test.each([
  ['JobNew', [7, '/job/7', 'db.service'], [['jobNew', 7, 'db.service']]],
  ['JobRemoved', [7, '/job/7', 'db.service', 'done'], [['jobRemoved', 7, 'done', 'db.service']]],
  ['UnitNew', ['db.service', '/unit/db'], [['unitLoaded', '/unit/db']]],
  ['Reloading', [false], [['reloaded']]],
  ['Reloading', [true], []],
])('the signal %s %j gives the events %j', (member, body, events) => {
  expect(collectEvents(systemdSender, member, body)).toEqual(events);
});

test('ignores a signal that does not come from systemd', () => {
  expect(collectEvents(':1.99', 'Reloading', [false])).toEqual([]);
});
