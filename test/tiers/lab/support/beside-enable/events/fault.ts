/** What goes wrong around a node and its boot. */
import { startNameServer } from '../../daemons.ts';
import { cluster } from '../../site.ts';
import { boot, softReboot, start, type Event, type Life, type Step } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';

const oneshot = '[Service]\nType=oneshot\nRemainAfterExit=yes\n';

const points = ['corosync-Pre', 'corosync-Post', 'pacemaker-Pre', 'pacemaker-Post'];
const killer = `#!/bin/sh
# Kills the run of muster once for each step that is named in the file.
grep -qx "$1" /srv/kill-at || exit 0
sed -i "/^$1$/d" /srv/kill-at
pkill -KILL -f 'muster([.]mjs)? up'
`;
const killedAt = (unit: string, ...steps: readonly ('Pre' | 'Post')[]) => ({
  [`/etc/systemd/system/${unit}.service.d/60-kill.conf`]: `[Service]\n${steps.map(step => `ExecStart${step}=-/usr/local/bin/kill-muster ${unit}-${step}\n`).join('')}`,
});

const silent = '10.77.0.200';
/** The first of two name servers takes what is sent to it, and nobody is there. Corosync asks several times. */
const nameServers: Step = async node => {
  await startNameServer(node, { 'n1.cluster.example': node.address });
  await node.execChecked(['ip', 'neighbour', 'add', silent, 'lladdr', '02:00:00:00:00:99', 'dev', 'host0']);
  await node.write(
    '/etc/resolv.conf',
    `nameserver ${silent}\nnameserver ${node.address}\noptions timeout:10 attempts:1\n`,
  );
};

export const faultLives: readonly Life[] = [
  {
    title: 'a run that is killed',
    lab: { daemons: 'dummy-pcsd' },
    files: {
      '/usr/local/bin/kill-muster': killer,
      ...killedAt('corosync', 'Pre', 'Post'),
      ...killedAt('pacemaker', 'Pre', 'Post'),
    },
    arrange: 'chmod +x /usr/local/bin/kill-muster; touch /srv/kill-at',
    events: [
      { title: 'a boot', steps: [boot], wanted: 'up' },
      ...points.map((point): Event => ({
        title: `muster up is killed at ${point}`,
        steps: [
          'systemctl stop pacemaker corosync',
          `echo ${point} >/srv/kill-at`,
          async (node, way) =>
            way === 'muster' ? await node.muster(['up']) : await node.systemctl('start', ...cluster),
        ],
        wanted: 'up',
      })),
      {
        title: 'muster is killed at each step of a boot',
        steps: [`printf '%s\\n' ${points.join(' ')} >/srv/kill-at`, boot],
        wanted: 'up',
      },
    ],
  },
  {
    title: 'a pacemaker in a slice of its own that fails and leaves processes',
    lab: { daemons: 'dummy' },
    files: {
      '/etc/systemd/system/pacemaker.service.d/site.conf': `[Service]
Slice=ha-core.slice
Type=notify
Restart=no
ExecStart=
ExecStart=/bin/sh -c 'sleep infinity & exit 1'
`,
    },
    events: [{ title: 'keeps its corosync', steps: [boot], ...onlyPacemakerStops, wanted: 'up' }],
  },
  {
    title: 'a login that fails',
    lab: { daemons: 'dummy-pcsd' },
    files: {
      '/etc/systemd/system/san-login.service': `${oneshot}ExecStart=/usr/bin/test -e /srv/portal\n[Install]\nWantedBy=multi-user.target\n`,
    },
    arrange: 'systemctl enable san-login',
    config: 'version: 1\nprerequisites:\n  login: { unit: san-login.service }\n',
    events: [
      {
        title: 'and is repaired once the boot is complete',
        steps: [boot, async node => await node.waitForBoot(), 'touch /srv/portal', 'systemctl restart san-login'],
        wanted: 'up',
      },
    ],
  },
  {
    title: 'an sbd that delays the start for longer than the deadline',
    lab: { daemons: 'dummy-pcsd' },
    files: {
      '/etc/systemd/system/sbd.service': `[Unit]\nBefore=pacemaker.service\n${oneshot}ExecStart=/bin/sleep 12\n[Install]\nRequiredBy=corosync.service pacemaker.service\n`,
    },
    arrange: 'systemctl enable sbd',
    config: 'version: 1\ndeadline: 5s\n',
    events: [{ title: 'a boot', steps: [boot], wanted: 'up' }],
  },
  {
    title: 'one dead name server of two',
    arrange: "sed -i 's/ring0_addr: .*/ring0_addr: n1.cluster.example/' /etc/corosync/corosync.conf",
    events: [{ title: 'a start', steps: [nameServers, start], wanted: 'up' }],
  },
  {
    title: 'a full /var',
    files: {
      '/etc/systemd/system/full-var.service': `[Unit]\nDefaultDependencies=no\nAfter=local-fs.target\nBefore=sysinit.target\n${oneshot}ExecStart=/bin/sh -ec 'mount -t tmpfs -o size=64m tmpfs /mnt; cp -a /var/lib/. /mnt/; mount --move /mnt /var/lib; ! head -c 80m /dev/zero >/var/lib/fill'\n[Install]\nWantedBy=sysinit.target\n`,
    },
    events: [{ title: 'a boot', steps: ['systemctl enable full-var', boot], wanted: 'up' }],
  },
  {
    title: 'a mistake in muster.yaml',
    lab: { daemons: 'dummy-pcsd' },
    events: [{ title: 'a boot', steps: ['echo "prerequisite: {" >>/etc/muster/muster.yaml', boot], wanted: 'up' }],
  },
  {
    title: 'a soft-reboot',
    suites: ['trixie'],
    events: [
      { title: 'a boot', steps: [boot], wanted: 'up' },
      {
        title: 'a soft-reboot',
        steps: [softReboot],
        wanted: 'up',
      },
    ],
  },
];
