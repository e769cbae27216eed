/** States of a real node in which something starts its cluster past muster, or nothing does. */
import { after, enabled, runs, shipped, type Site } from './finding-site.ts';

const musterLink = '/etc/systemd/system/multi-user.target.wants/muster.service';
const gateLink = '/etc/systemd/system/multi-user.target.wants/muster-gate.service';

/** The gate holds all of these back. `found` is what `muster plan` finds without it. */
const startersOfTheBoot: readonly Site[] = [
  {
    when: 'the daemons are enabled',
    links: shipped('corosync.service', 'pacemaker.service', 'pcsd.service'),
    found: ['autostart error: corosync.service is enabled', 'autostart error: pacemaker.service is enabled'],
  },
  {
    when: 'the quorum device, the notifier or the lock manager is enabled, which pull corosync in',
    units: {
      'corosync-notifyd.service': `[Unit]\nRequires=corosync.service\nAfter=corosync.service\n${runs}`,
      'dlm.service': `[Unit]\nRequires=corosync.service\nAfter=corosync.service\n${runs}`,
    },
    links: { ...shipped('corosync-qdevice.service'), ...enabled('corosync-notifyd.service', 'dlm.service') },
    found: [
      'autostart error: corosync-notifyd.service is enabled and pulls in corosync.service',
      'autostart error: corosync-qdevice.service is enabled and pulls in corosync.service',
      'autostart error: dlm.service is enabled and pulls in corosync.service',
    ],
  },
  {
    when: 'units of the site pull them in, each in its way',
    units: {
      'bound.service': `[Unit]\nBindsTo=pacemaker.service\n${runs}`,
      'upheld.service': `[Unit]\nUpholds=corosync.service\n${runs}`,
      'wanting.service': `[Unit]\nWants=pacemaker.service\n${runs}`,
      'requiring.service': `[Unit]\nRequires=between.service\n${runs}`,
      'between.service': `[Unit]\nRequires=corosync.service\n${runs}`,
      'site.target': '[Unit]\nWants=pacemaker.service\n',
    },
    links: enabled('bound.service', 'upheld.service', 'wanting.service', 'requiring.service', 'site.target'),
    found: [
      'autostart error: bound.service is enabled and pulls in pacemaker.service',
      'autostart error: requiring.service is enabled and pulls in corosync.service (requiring.service > between.service > corosync.service)',
      'autostart error: site.target is enabled and pulls in pacemaker.service',
      'autostart error: upheld.service is enabled and pulls in corosync.service',
      'autostart error: wanting.service is enabled and pulls in pacemaker.service',
    ],
  },
  {
    when: 'the boot pulls them in although they are not enabled',
    units: {
      'multi-user.target.d/cluster.conf': '[Unit]\nWants=pacemaker.service\n',
      'shipped.service': `[Unit]\nRequires=corosync.service\n${runs}`,
    },
    links: { '/usr/lib/systemd/system/multi-user.target.wants/shipped.service': '/etc/systemd/system/shipped.service' },
    found: ['autostart error: pacemaker.service … systemd starts it at boot without waiting'],
  },
];

export const autostartSites: readonly Site[] = [
  ...startersOfTheBoot.flatMap(site => [
    { ...site, when: `${site.when}, behind the gate`, found: [] },
    { ...site, when: `${site.when}, and the gate is not enabled`, without: [gateLink] },
  ]),
  {
    when: 'the daemons are enabled, and muster is not',
    links: shipped('corosync.service', 'pacemaker.service'),
    without: [musterLink, gateLink],
    found: ['autostart warning: corosync.service is enabled', 'autostart warning: pacemaker.service is enabled'],
  },
  {
    when: 'two units that want them restart, and only one waits behind the gate',
    units: {
      'early.service': `[Unit]\nWants=pacemaker.service\n${runs}Restart=always\n`,
      'ordered.service': `[Unit]\nWants=pacemaker.service\nAfter=pacemaker.service\n${runs}Restart=always\n`,
    },
    links: enabled('early.service', 'ordered.service'),
    found: ['autostart warning: early.service is enabled and pulls in pacemaker.service, so each restart of it'],
  },
  {
    when: 'a timer, a path and a socket trigger them',
    units: {
      'later.timer': '[Timer]\nOnBootSec=1h\nUnit=later.service\n',
      'later.service': `[Unit]\nWants=pacemaker.service\n${runs}`,
      'file.path': '[Path]\nPathExists=/run/never\nUnit=corosync.service\n',
      'call.socket': '[Socket]\nListenStream=/run/call.socket\n',
      'call.service': `[Unit]\nRequires=corosync.service\n${runs}`,
    },
    links: {
      'timers.target.wants/later.timer': '/etc/systemd/system/later.timer',
      'paths.target.wants/file.path': '/etc/systemd/system/file.path',
      'sockets.target.wants/call.socket': '/etc/systemd/system/call.socket',
    },
    found: [
      'autostart warning: call.socket is enabled and pulls in corosync.service (call.socket > call.service > corosync.service)',
      'autostart error: file.path is enabled and pulls in corosync.service',
      'autostart warning: later.timer is enabled and pulls in pacemaker.service (later.timer > later.service > pacemaker.service)',
    ],
  },
  {
    when: 'sbd is enabled, as it has to be',
    units: { 'sbd.service': `[Unit]\nBefore=pacemaker.service\n${runs}` },
    links: {
      'corosync.service.requires/sbd.service': '/etc/systemd/system/sbd.service',
      'pacemaker.service.requires/sbd.service': '/etc/systemd/system/sbd.service',
    },
    found: [],
  },
  {
    when: 'muster is not enabled',
    without: [musterLink],
    found: ['not-at-boot note: muster.service is not enabled'],
  },
  {
    when: 'muster is not installed',
    without: [musterLink, '/etc/systemd/system/muster.service'],
    found: ['not-at-boot note: muster.service is not installed'],
  },
  {
    when: 'a line of fstab needs the cluster',
    without: ['/etc/fstab'],
    files: { '/etc/fstab': 'tmpfs /srv/www tmpfs _netdev,x-systemd.requires=pacemaker.service 0 0\n' },
    units: { 'web.service': after('remote-fs.target') },
    links: enabled('web.service'),
    found: ['mount-needs-cluster warning: /srv/www only after pacemaker.service … 1min 30s … web.service'],
  },
];
