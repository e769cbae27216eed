/** A node whose boot provides everything that its file requires, each thing in the way that is usual for it. */
import { mkdir, symlink } from 'node:fs/promises';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { addUnit, deploy } from '../site.ts';

export const file = '/etc/muster/muster.yaml';
export const lanFile = '/etc/systemd/network/20-lan0.network';

/** The prerequisites come last, so that a change can append one. */
const config = `version: 1
deadline: 2min
prerequisites:
  data: { mount: /srv/data }
  marker: { path: /srv/data/marker }
  store: { unit: store.service }
  api: { unix: /run/api.sock }
  port: { tcp: "127.0.0.1:5000" }
  flag: { path: /run/ready-flag }
  db: { unit: db.service, state: inactive }
  lock: { path: /run/cluster.lock, absent: true }
  lan: { address: 10.88.0.11 }
  way: { route: 10.89.0.0/24 }
`;

const atBoot = '[Install]\nWantedBy=multi-user.target\n';
const daemon = (command = 'sleep infinity'): string => `[Service]\nExecStart=${command}\n${atBoot}`;
const oneshot = (command: string): string =>
  `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=${command}\n${atBoot}`;

const files: Readonly<Record<string, string>> = {
  '/etc/fstab': '/var/lib/data /srv/data none bind,nofail 0 0\n',
  '/var/lib/data/marker': '',
  '/etc/systemd/system/api.service': '[Service]\nExecStart=sleep infinity\n',
  '/etc/systemd/system/db.service': daemon(),
  '/etc/systemd/system/extra.service': daemon(),
  '/etc/systemd/system/prepare.service': oneshot('touch /run/prepared'),
  '/etc/systemd/system/app.service': `[Unit]\nWants=store.service\n${daemon()}`,
  '/etc/systemd/network/10-host0.network': '[Match]\nName=host0\n[Link]\nUnmanaged=yes\n',
  '/etc/systemd/network/20-lan0.netdev': '[NetDev]\nName=lan0\nKind=veth\n[Peer]\nName=lan1\n',
  '/etc/systemd/network/21-lan1.network': '[Match]\nName=lan1\n[Network]\nLinkLocalAddressing=no\n',
  [lanFile]:
    '[Match]\nName=lan0\n[Route]\nDestination=10.89.0.0/24\nGateway=10.88.0.1\n[Network]\nAddress=10.88.0.11/24\n',
};

export async function setUpSite(node: LabNode): Promise<void> {
  for (const [path, text] of Object.entries(files)) await node.write(path, text);
  await deploy(node, { config });
  await addUnit(node, 'store.service', daemon());
  await addUnit(node, 'port.service', daemon('nc -l -k 127.0.0.1 5000'));
  await addUnit(node, 'maker.service', oneshot('touch /run/ready-flag'));
  await addUnit(node, 'api.socket', `[Socket]\nListenStream=/run/api.sock\n${atBoot}`);
  const wants = await node.path('/etc/systemd/system/multi-user.target.wants');
  await mkdir(wants, { recursive: true });
  await symlink('/lib/systemd/system/systemd-networkd.service', `${wants}/systemd-networkd.service`);
}

/** The network namespace outlives the node, so the test removes what a real reboot would. */
export async function reboot(node: LabNode): Promise<void> {
  await node.poweroff();
  await node.box.runChecked(['ip', '-n', node.name, 'link', 'delete', 'lan0']);
  await node.boot();
}
