/** Six nodes whose own script starts the disabled cluster after a real service of Debian. */
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { dropIn } from '../../lab/support/site.ts';

export interface ScriptSite {
  readonly title: string;
  readonly service: string;
  /** The port for which `muster plan` has to give a line. */
  readonly port?: number;
  readonly exitsWhenIdle?: boolean;
  /** A shell command that succeeds once the service works. */
  readonly probe: string;
  /** The unit and the lines that make it late. By default, that is an ExecStartPre= of the service. */
  readonly delay?: readonly [unit: string, lines: string];
  /** A file that begins with `#!` is executable. */
  readonly files: Readonly<Record<string, string>>;
  readonly setUp: string;
  /** The file and the line that muster has to name. */
  readonly starter: string;
}

/** The service is late for as long as this file exists. */
export const lateMark = '/etc/service-is-late';
/** At each start of corosync, this file gets the line `works` or `does not work` for the service. */
export const witness = '/run/service-at-cluster-start';

const whileLate = `while [ -e ${lateMark} ]; do sleep 0.2; done`;
const units = '/etc/systemd/system';
const atBoot = '[Install]\nWantedBy=multi-user.target\n';

export const scriptSites: readonly ScriptSite[] = [
  {
    title: 'a unit runs a shell script, after a Type=simple service',
    service: 'memcached.service',
    port: 11211,
    probe: 'nc -z 127.0.0.1 11211',
    delay: [
      'memcached.service',
      `ExecStart=\nExecStart=/bin/sh -c '${whileLate}; exec /usr/share/memcached/scripts/systemd-memcached-wrapper /etc/memcached.conf'`,
    ],
    files: {
      [`${units}/cluster-start.service`]: `[Service]\nType=oneshot\nExecStart=/usr/local/sbin/cluster-start\n${atBoot}`,
      '/usr/local/sbin/cluster-start': `#!/bin/sh
until systemctl is-active --quiet memcached; do sleep 1; done
sleep 10
for daemon in corosync pacemaker pcsd; do
  systemctl start "$daemon" || exit 1
done
`,
    },
    setUp: 'systemctl enable memcached cluster-start',
    starter: '/usr/local/sbin/cluster-start:5',
  },
  {
    title: 'rc.local runs pcs, after a forking service',
    service: 'nginx.service',
    probe: 'curl --silent --fail http://127.0.0.1/',
    files: {
      '/etc/rc.local': `#!/bin/bash
touch /run/rc-local-has-run
(
  for i in $(seq 10); do pgrep -x nginx >/dev/null && break; sleep 1; done
  /usr/sbin/pcs cluster start
  service pcsd start
) &
exit 0
`,
    },
    setUp: 'systemctl enable nginx',
    starter: '/etc/rc.local:5',
  },
  {
    title: "root's crontab runs a script with functions, after a oneshot",
    service: 'postgresql.service',
    port: 5432,
    probe: 'pg_isready',
    delay: ['postgresql@.service', `ExecStartPre=/bin/sh -c '${whileLate}'`],
    files: {
      '/root/bin/ha.sh': `#!/bin/bash
SYSTEMCTL=/bin/systemctl
start() {
  logger "starting $1"
  $SYSTEMCTL start "$1.service"
}
timeout 10 sh -c 'until pg_isready -q; do sleep 1; done'
start corosync
start pacemaker
start pcsd
`,
    },
    setUp: `systemctl enable postgresql; echo '@reboot /root/bin/ha.sh >/var/log/ha.log 2>&1' | crontab -`,
    starter: '/root/bin/ha.sh:5',
  },
  {
    title: 'a unit has the commands itself, after a service that exits when it is idle',
    service: 'libvirtd.service',
    exitsWhenIdle: true,
    probe: 'virt-admin --connect libvirtd:///system version',
    files: {
      '/etc/default/libvirtd': 'LIBVIRTD_ARGS="--timeout 3"\n',
      [`${units}/ha-stack.service`]: `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStartPre=/bin/sleep 8
ExecStart=/usr/bin/systemctl start corosync.service pacemaker.service pcsd.service
ExecStop=/usr/bin/systemctl --no-block stop pacemaker.service corosync.service
${atBoot}`,
    },
    setUp: 'systemctl enable libvirtd ha-stack',
    starter: `${units}/ha-stack.service:5`,
  },
  {
    title: 'a drop-in of a Type=notify service starts the cluster',
    service: 'redis-server.service',
    probe: 'redis-cli ping',
    files: {
      [`${units}/redis-server.service.d/cluster.conf`]:
        '[Service]\nExecStartPost=+/bin/systemctl start pacemaker pcsd\n',
    },
    setUp: 'systemctl enable redis-server',
    starter: `${units}/redis-server.service.d/cluster.conf:2`,
  },
  {
    title: 'a timer runs a Python program, after a service that only a client starts',
    service: 'uuidd.service',
    probe: 'uuidd --time',
    files: {
      [`${units}/bring-up.timer`]: '[Timer]\nOnStartupSec=8s\nAccuracySec=1s\n[Install]\nWantedBy=timers.target\n',
      [`${units}/bring-up.service`]: '[Service]\nType=oneshot\nExecStart=/usr/bin/python3 /opt/site/bring_up.py\n',
      '/opt/site/bring_up.py': `import subprocess

subprocess.run(["timeout", "5", "/usr/sbin/uuidd", "--time"])
for name in ("corosync", "pacemaker", "pcsd"):
    subprocess.run(["systemctl", "start", name], check=True)
`,
    },
    setUp: 'systemctl enable bring-up.timer',
    starter: '/opt/site/bring_up.py:5',
  },
];

/** Takes a node of the tree `trixie-services` without a ring address, and leaves it running as its script has started it. */
export async function setUpSite(node: LabNode, site: ScriptSite): Promise<void> {
  const ring = `[Match]\nName=host0\n[Network]\nAddress=${node.address}/24\nLinkLocalAddressing=no\n`;
  await node.write('/etc/systemd/network/10-ring.network', ring);
  const [lateUnit, lines] = site.delay ?? [site.service, `ExecStartPre=+/bin/sh -c '${whileLate}'`];
  await dropIn(node, lateUnit, `[Service]\nTimeoutStartSec=infinity\n${lines}\n`);
  const record = `if timeout 10 ${site.probe} >/dev/null; then echo works; else echo does not work; fi >>${witness}`;
  await dropIn(node, 'corosync.service', `[Service]\nExecStartPre=-+/bin/sh -c '${record}'\n`);
  await node.boot();
  await node.waitForBoot();

  for (const [path, text] of Object.entries(site.files))
    await node.write(path, text, text.startsWith('#!') ? 0o755 : 0o644);
  await node.execChecked([
    'sh',
    '-ec',
    `systemctl enable systemd-networkd; systemctl disable libvirt-guests; ${site.setUp}`,
  ]);
  await node.poweroff();
  await node.boot();
  for (const daemon of ['pacemaker.service', 'pcsd.service']) await node.waitForUnit(daemon, 'active', 120_000);
}
