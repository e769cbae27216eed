import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sessionBus } from 'dbus-next';
import { connectSystemd } from '../../../../src/system/systemd/dbus/client.ts';
import { defaultSuite, type Suite } from '../../../harnesses/lab/debian-tree.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { PrivateManager } from '../../../tiers/systemd/support/private-manager.ts';
import { serveAs239 } from './bus-of-239.ts';
import { openSlowBus } from './slow-bus.ts';
import { releaseFile, unitFile } from './unit-file.ts';
import type { World } from './world.ts';

export interface RealWorld extends World {
  readonly manager: PrivateManager;
}

/** In the place of dbus-daemon: the bus of RHEL. It does not start without a journal. */
const dbusBroker = {
  'dbus.service': `[Unit]
DefaultDependencies=no
Requires=dbus.socket journal.socket
After=dbus.socket journal.socket
[Service]
Type=notify
Sockets=dbus.socket
ExecStart=/usr/bin/dbus-broker-launch --scope user --config-file=/base/bus.conf
`,
  'journal.socket': '[Unit]\nDefaultDependencies=no\n[Socket]\nListenDatagram=/run/systemd/journal/socket\n',
  'journal.service':
    '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/cat\nStandardInput=socket\nStandardOutput=null\n',
};

async function relayTo(address: string): Promise<{ address: string; close: () => void }> {
  const path = join(tmpdir(), `bus-of-239-${randomUUID()}`);
  const server = serveAs239(address.replace(/^unix:path=/, '')).listen(path);
  await once(server, 'listening');
  return { address: `unix:path=${path}`, close: () => server.close() };
}

/** A private `systemd --user` of a Debian release, and muster's connection to it. */
export async function openRealWorld(
  suite: Suite = defaultSuite,
  bus: 'dbus-daemon' | 'dbus-broker' | 'as of systemd 239' = 'dbus-daemon',
): Promise<RealWorld> {
  const manager = await PrivateManager.start({ suite, units: bus === 'dbus-broker' ? dbusBroker : {} });
  const relay = bus === 'as of systemd 239' ? await relayTo(manager.busAddress) : undefined;
  const systemd = connectSystemd({ bus: 'user', address: relay?.address ?? manager.busAddress });
  // systemd 254 aborts when a process that it cannot see, as this one outside of its pid namespace, asks for a reload.
  if (suite === 'bookworm-backports') systemd.reload = () => manager.daemonReload();
  const owners = new Map<string, ReturnType<typeof sessionBus>>();
  return {
    manager,
    systemd,
    wait: promise => promise,
    pass: milliseconds => sleep(milliseconds),
    async write(...units) {
      for (const unit of units) {
        await manager.writeUnit(unit.name, unitFile(unit));
        for (const alias of unit.aliases ?? []) {
          await manager.exec(['ln', '-sf', unit.name, `/root/.config/systemd/user/${alias}`]);
        }
      }
    },
    erase: unit => manager.removeUnit(unit),
    daemonReload: () => manager.daemonReload(),
    daemonReexec: () => manager.reexec(),
    async administratorStarts(unit) {
      await manager.systemctlChecked('start', '--no-block', unit);
    },
    async administratorStops(unit) {
      await manager.systemctlChecked('stop', '--no-block', unit);
    },
    async administratorTriesRestart(unit) {
      await manager.systemctlChecked('try-restart', unit);
    },
    async shutDown() {
      await manager.systemctlChecked('start', '--no-block', '--job-mode=replace-irreversibly', 'exit.target');
    },
    async kill(unit) {
      await manager.systemctlChecked('kill', '--kill-who=main', '--signal=KILL', unit);
    },
    release: async unit => writeFile(await manager.path(releaseFile(unit)), ''),
    async untilActive(unit) {
      await poll(`${unit} is active`, 10_000, async () => (await manager.unit(unit)).activeState === 'active');
    },
    async mount(name) {
      await manager.exec(['mkdir', '-p', `/mnt/${name}`]);
      await manager.exec(['mount', '-t', 'tmpfs', 'tmpfs', `/mnt/${name}`]);
    },
    async unmount(name) {
      await manager.exec(['umount', `/mnt/${name}`]);
    },
    async takeName(name) {
      // On a connection of its own, which owns the name as long as it lasts.
      const connection = sessionBus({ busAddress: manager.busAddress, authMethods: ['EXTERNAL'] });
      connection.on('error' as 'connect', () => undefined);
      if ((await connection.requestName(name, 0)) !== 1) throw new Error(`the bus does not give the name ${name}`);
      owners.set(name, connection);
    },
    async dropName(name) {
      owners.get(name)?.disconnect();
      owners.delete(name);
      await Promise.resolve();
    },
    async makeActivatable(name, unit) {
      const text = `[D-BUS Service]\nName=${name}\nExec=/bin/false\nSystemdService=${unit}\n`;
      const folder = '/run/user/0/activations';
      await manager.exec(['mkdir', '-p', folder]);
      await writeFile(await manager.path(`${folder}/${name}.service`), text);
      const bus = 'org.freedesktop.DBus';
      await manager.exec(['busctl', '--user', 'call', bus, '/org/freedesktop/DBus', bus, 'ReloadConfig']);
    },
    async slowly(delays) {
      const bus = await openSlowBus(manager.busAddress, delays);
      const slow = connectSystemd({ bus: 'user', address: bus.address });
      const close = () => {
        slow.close();
        return bus.close();
      };
      return { systemd: slow, wait: promise => promise, close };
    },
    loseBus: () => manager.stopBus(),
    restoreBus: () => manager.startBus(),
    async close() {
      for (const connection of owners.values()) connection.disconnect();
      systemd.close();
      relay?.close();
      await manager.stop();
    },
  };
}
