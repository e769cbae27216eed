/** What an upgrade of muster's own package does to a node that a released version has set up. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { expect } from 'vitest';
import { installDummies } from '../../../../../harnesses/lab/dummies/dummies.ts';
import type { LabNode } from '../../../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../../../harnesses/lab/poll.ts';
import { runChecked } from '../../../../../harnesses/lab/run.ts';
import { untilWaitIsRecorded } from '../../boot-phases.ts';
import { story } from '../../journal.ts';
import { currentPackageOnHost, dpkg, inChroot } from '../../packages/package-manager.ts';
import {
  releasedPackage,
  releasedVersions,
  versionsWithoutGate,
  type ReleasedVersion,
} from '../../packages/released-packages.ts';
import { bringUncompressed } from '../../packages/uncompressed-deb.ts';
import { awaitBootRun, cluster, clusterWasNeverStarted, readFindings } from '../../site.ts';
import { boot, bootWithoutSan, defaultConfig, sanReturns, type Event, type Life, type Step } from '../life.ts';

const newPackage = '/root/muster.deb';
const installNew = dpkg.install(newPackage);
const limit = { timeout: 120_000 };

const onMuster =
  (step: (node: LabNode) => Promise<unknown>): Step =>
  async (node, way) =>
    way === 'muster' ? await step(node) : undefined;

const off: Step = async node => await node.poweroff();
const on: Step = async node => await node.boot();
const upgrade = onMuster(node => node.execChecked(installNew, limit));
const upgradeInChroot = onMuster(node => runChecked(inChroot(node, installNew), limit));

/** Says at its stop what pacemaker is doing, which takes a while to stop. */
const storeFiles = {
  '/etc/systemd/system/store.service': `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=/bin/sh -c 'systemctl is-active pacemaker.service >/var/store-saw'
[Install]
WantedBy=multi-user.target
`,
  '/etc/systemd/system/pacemaker.service.d/slow.conf': '[Service]\nExecStopPost=/bin/sleep 1\n',
};

interface Upgrade extends Omit<Life, 'install'> {
  readonly from: ReleasedVersion;
  /** Only where the packages of the daemons matter, because the real ones take much longer. */
  readonly hasRealDaemons?: boolean;
}

/** Its first event is a boot with the released version. */
function lifeOf({ from, hasRealDaemons = false, title, events, ...rest }: Upgrade): Life {
  const installReleased = onMuster(async node => {
    await Promise.all([
      bringUncompressed(releasedPackage(from), node, '/root/released.deb'),
      bringUncompressed(currentPackageOnHost(dpkg), node, newPackage),
    ]);
    await node.execChecked(dpkg.install('/root/released.deb'), limit);
    await node.execChecked(['/usr/sbin/muster', 'install'], limit);
  });
  const steps = [installReleased, off, ...(hasRealDaemons ? [] : [installDummies]), on];
  return {
    ...rest,
    title: `upgrade of ${from} ${title}`,
    // The first event installs muster.
    install: 'true',
    events: [{ title: `a boot with ${from}`, steps, wanted: 'up' }, ...events],
  };
}

/** Kills the upgrade when it is about to enable this unit. A systemctl earlier in the PATH holds it there. */
function killUpgradeAt(unit: string): Step {
  const [holder, mark] = ['/usr/sbin/systemctl', '/root/half-way'];
  const script = `#!/bin/sh
case "$*" in *" enable ${unit}") : >${mark} && exec sleep infinity ;; esac
exec /bin/systemctl "$@"
`;
  return onMuster(async node => {
    await node.write(holder, script, 0o755);
    const markOnHost = await node.path(mark);
    const [file = '', ...args] = inChroot(node, installNew);
    const upgrading = spawn(file, args, { stdio: 'ignore' });
    const ended = once(upgrading, 'exit');
    const isOver = () => Promise.resolve(existsSync(markOnHost) || upgrading.exitCode !== null);
    await poll(`the upgrade enables ${unit}`, limit.timeout, isOver).finally(() => upgrading.kill('SIGKILL'));
    await ended;
    expect(upgrading.signalCode, `the upgrade has ended without enabling ${unit}`).toBe('SIGKILL');
    await rm(markOnHost);
    await rm(await node.path(holder));
  });
}

const hasMovedOver = onMuster(async node => {
  await awaitBootRun(node);
  const units = await node.units(...cluster, 'muster.service', 'muster-gate.service');
  expect(units.filter(({ unitFileState }) => unitFileState !== 'enabled')).toEqual([]);
  const leftovers =
    'find /etc/systemd -name "muster-starts*"; grep -rl muster-starts /etc/systemd /var/lib/muster/install.json';
  expect((await node.exec(['sh', '-c', leftovers])).stdout).toBe('');
  expect(await readFindings(node)).toEqual([]);
});

const staysBehindTheGate = onMuster(async node => {
  await untilWaitIsRecorded(node);
  expect((await node.unit('muster-gate.service')).inactiveExit, await story(node)).toBeGreaterThan(0);
  expect(await clusterWasNeverStarted(node), await story(node)).toBe(true);
});

const lateSan: Event = {
  title: 'a boot at which the SAN is late',
  steps: [...bootWithoutSan, staysBehindTheGate, sanReturns, hasMovedOver],
  wanted: 'up',
};

const firstShutdown: Event = {
  title: 'the stop order at the next shutdown',
  steps: [
    'rm -f /var/store-saw',
    off,
    onMuster(async node => expect(await node.read('/var/store-saw'), await story(node)).toBe('inactive\n')),
    on,
  ],
  wanted: 'up',
};

const missingProgram: Event = {
  title: 'a boot at which the program is missing',
  steps: ['rm -f /usr/sbin/muster', boot, onMuster(node => node.waitForUnit('muster-fallback.service', 'failed'))],
  wanted: 'up',
  fallsBack: true,
};

const upgradeLeavesDaemonsAlone = onMuster(async node => {
  const processes = async () =>
    (await node.units(...cluster, 'muster.service')).map(({ invocationId }) => invocationId);
  const before = await processes();
  await node.execChecked(installNew, limit);
  expect(await processes()).toEqual(before);
});

function waysFrom(from: ReleasedVersion): Upgrade[] {
  const withStore = {
    from,
    files: storeFiles,
    units: [...cluster, 'store.service'],
    config: `${defaultConfig}  store: { unit: store }\n`,
  };
  const afterwards = [firstShutdown, lateSan, missingProgram];
  const killed = ['muster-gate.service', 'pacemaker.service', 'corosync.service'].map((unit): Event => ({
    title: `killed before ${unit}`,
    steps: [off, killUpgradeAt(unit), on],
    wanted: 'up',
  }));
  const uninterrupted: Upgrade[] = [
    {
      ...withStore,
      title: 'while it runs',
      hasRealDaemons: true,
      events: [
        { title: 'the upgrade', steps: [upgradeLeavesDaemonsAlone], wanted: 'up' },
        firstShutdown,
        { title: 'an upgrade of pacemaker', steps: ['dpkg --install /opt/packages/pacemaker_*.deb'], wanted: 'up' },
        lateSan,
        missingProgram,
      ],
    },
    {
      ...withStore,
      title: 'in a chroot',
      events: [{ title: 'the boot after it', steps: [off, upgradeInChroot, on], wanted: 'up' }, ...afterwards],
    },
  ];
  // The upgrade of a later version enables none of the units at which the test would kill it.
  if (!versionsWithoutGate.includes(from)) return uninterrupted;
  return [
    ...uninterrupted,
    {
      ...withStore,
      title: 'killed half way',
      events: [
        ...killed,
        { title: 'the rest of the upgrade', steps: ['dpkg --force-confold --configure --pending'], wanted: 'up' },
        ...afterwards,
      ],
    },
  ];
}

const stillWaits = onMuster(async node => expect(await clusterWasNeverStarted(node), await story(node)).toBe(true));
const whileWaiting = [...bootWithoutSan, upgradeLeavesDaemonsAlone, stillWaits];

/** systemd then starts the new program in a boot that had no gate. */
const endAttempt = onMuster(async node => {
  await node.systemctl('kill', '--signal=KILL', 'muster.service');
  await poll('the new program waits', limit.timeout, async () => {
    const { stdout } = await node.muster(['status', '--format', 'json']);
    const { restarts } = await node.unit('muster.service');
    return restarts > 0 && (JSON.parse(stdout) as { readonly inProgress: boolean }).inProgress;
  });
});

const copy = '/etc/systemd/system/pacemaker.service';
const linkDangles = onMuster(node =>
  node.execChecked([
    'sh',
    '-c',
    '[ -L "$0" ] && [ ! -e "$0" ]',
    '/etc/systemd/system/muster-starts.target.wants/pacemaker.service',
  ]),
);

const siteUnit = `[Unit]
Requires=pacemaker.service
After=pacemaker.service
[Service]
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target
`;
const siteUnitIs = (state: string): Step =>
  onMuster(async node => expect((await node.unit('site.service')).unitFileState).toBe(state));
const siteUnitRuns: Step = async node => await node.waitForUnit('site.service');

const states: readonly Upgrade[] = [
  {
    from: '0.2.0',
    title: 'with a dangling link',
    arrange: `cp /lib/systemd/system/pacemaker.service ${copy}`,
    events: [
      {
        title: 'the boot after it',
        steps: [`rm ${copy}; systemctl daemon-reload`, linkDangles, upgrade, boot],
        wanted: 'up',
      },
      lateSan,
    ],
  },
  {
    from: '0.2.0',
    title: 'with a disabled cluster',
    events: [
      { title: 'the boot after it', steps: ['systemctl disable corosync pacemaker', upgrade, boot], wanted: 'down' },
      {
        ...lateSan,
        title: 'systemctl enable, and a late SAN',
        steps: ['systemctl enable corosync pacemaker', ...lateSan.steps],
      },
    ],
  },
  {
    from: '0.2.0',
    title: 'with a disabled unit',
    files: { '/etc/systemd/system/site.service': siteUnit },
    units: [...cluster, 'site.service'],
    events: [
      { title: 'the upgrade', steps: [siteUnitIs('disabled'), upgrade, siteUnitIs('enabled')], wanted: 'up' },
      { ...lateSan, steps: [...lateSan.steps, siteUnitRuns] },
    ],
  },
  {
    from: '0.2.0',
    title: 'while it waits',
    events: [{ title: 'the SAN comes', steps: [...whileWaiting, sanReturns], wanted: 'up' }, lateSan],
  },
  {
    from: '0.2.0',
    title: 'before a new attempt',
    events: [{ title: 'the SAN comes', steps: [...whileWaiting, endAttempt, stillWaits, sanReturns], wanted: 'up' }],
  },
];

export const upgradeLives: readonly Life[] = [...releasedVersions.flatMap(waysFrom), ...states].map(lifeOf);
