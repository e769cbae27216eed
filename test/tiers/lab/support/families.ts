/** Nodes that stand in for other systems. Each has the parts that decide for muster, from Debian's packages. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defaultSuite, type Tree } from '../../../harnesses/lab/debian-tree.ts';
import { nodeFolder, type LabNode } from '../../../harnesses/lab/lab-node.ts';
import type { LabOptions } from '../../../harnesses/lab/lab.ts';
import { currentPackage, rpm } from './packages/package-manager.ts';
import { cluster } from './site.ts';

export interface Family {
  readonly title: string;
  readonly lab: LabOptions & { readonly suite: Tree };
  /** Changes the disk of a node that has never run. */
  readonly prepare?: (node: LabNode) => Promise<void>;
  /** Runs in the first boot. It leaves a cluster that is enabled and stopped. */
  readonly setUp: string;
  readonly install: string;
  readonly remove: string;
  /** The file of the program once it is installed. */
  readonly program: string;
  readonly services: readonly string[];
  readonly tool: 'pcs' | 'crm';
  /** True if the system changes daily, so that its own faults must not fail a test. */
  readonly isMoving?: true;
}

export function debian(suite: Tree): Family {
  return {
    title: suite,
    lab: { suite },
    setUp: `systemctl enable ${cluster.join(' ')}`,
    install: '/opt/muster-src/dist/muster install',
    remove: 'muster uninstall',
    program: '/usr/local/sbin/muster',
    services: cluster,
    tool: 'pcs',
  };
}

export const relayUnit = 'bus-of-239.service';

const ofRhel8: Readonly<Record<string, string>> = {
  '/etc/systemd/system/bus-of-239.socket':
    '[Socket]\nListenStream=/run/bus-of-239\n[Install]\nWantedBy=sockets.target\n',
  [`/etc/systemd/system/${relayUnit}`]: `[Unit]
After=dbus.service
Before=muster.service
IgnoreOnIsolate=yes
[Service]
ExecStart=/opt/muster-src/bin/node /opt/relay/bus-of-239.ts
`,
  '/opt/relay/package.json': '{ "type": "module" }\n',
  '/etc/systemd/system/muster.service.d/bus.conf': `[Unit]
Wants=${relayUnit}
[Service]
Environment=DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/bus-of-239
`,
};

const ringProfile = (address: string): string => `[connection]
id=ring
type=ethernet
interface-name=host0
[ipv4]
method=manual
address1=${address}/24
[ipv6]
method=disabled
`;

export const rhel8: Family = {
  ...debian(defaultSuite),
  title: 'RHEL 8',
  lab: { suite: defaultSuite, ring: 'late' },
  async prepare(node) {
    for (const [path, text] of Object.entries(ofRhel8)) await node.write(path, text);
    for (const name of ['bus-of-239.ts', 'bus-messages.ts'])
      await node.write(
        `/opt/relay/${name}`,
        await readFile(join(import.meta.dirname, '../../../system/systemd/support', name), 'utf8'),
      );
    await node.write('/etc/NetworkManager/system-connections/ring.nmconnection', ringProfile(node.address), 0o600);
    const script = `
      cd ${nodeFolder(node.name)}/root
      for deb in opt/packages/network-manager/*.deb; do dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink; done
      ln -sf bash usr/bin/sh
      rm -rf var/log/journal
      systemctl --quiet --root="$PWD" enable NetworkManager.service bus-of-239.socket`;
    await node.box.runChecked(['sh', '-ec', script]);
  },
};

export const sles: Family = {
  title: 'SLES',
  lab: { suite: 'trixie', quick: false },
  // crmsh insists on csync2, which has nobody to copy files to.
  async prepare(node) {
    await node.write('/usr/sbin/csync2', '#!/bin/sh\n[ "$1" != -k ] || echo key >"$2"\n', 0o755);
    await node.write('/etc/systemd/system/csync2@.service', '[Service]\nExecStart=/bin/true\n');
    const socket = '[Socket]\nListenStream=30865\nAccept=yes\n[Install]\nWantedBy=sockets.target\n';
    await node.write('/etc/systemd/system/csync2.socket', socket);
  },
  setUp: `
    dpkg --purge pcs
    systemctl enable dbus-broker
    rm /etc/corosync/corosync.conf
    chown hacluster /var/lib/pacemaker
    crm cluster init --yes --name lab --interface host0
    crm_attribute --name dc-deadtime --update 1s
    crm cluster stop`,
  install: `rpm --nodeps --install ${currentPackage(rpm)}; muster install`,
  remove: 'rpm --nodeps --erase muster',
  program: '/usr/sbin/muster',
  services: ['corosync.service', 'pacemaker.service'],
  tool: 'crm',
};

export const newest: Family = { ...debian('forky'), title: 'the next Debian', isMoving: true };
