/** These files work by hand on an idle node. They must also work in a boot, whose jobs wait behind the gate. */
import { expect } from 'vitest';
import { cluster, readReport } from '../../site.ts';
import { activeBefore, hasState, laterByAtMost, startInOrder, startsOnce } from '../checks.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  defaultConfig,
  parksSoon,
  sanReturns,
  type Check,
  type Life,
} from '../life.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../unit-texts.ts';
import { killMuster, until } from '../waiting-unit-steps.ts';

interface Site extends Pick<Life, 'site' | 'files' | 'units' | 'lab'> {
  /** The lines that follow the prerequisite for the SAN. */
  readonly fields: string;
  readonly outcome?: 'ready' | 'degraded' | 'failed';
  readonly checks: readonly Check[];
}

/** muster may park the jobs, which it does only after this time. */
const secondsUntilParking = 3;

function ordinaryBoot(title: string, { fields, outcome = 'ready', checks, ...units }: Site): Life {
  const hasOutcome: Check = async muster => expect(await readReport(muster)).toMatchObject({ outcome });
  return {
    title,
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    config: defaultConfig + fields,
    ...units,
    events: [
      {
        title: 'starts in an ordinary boot',
        steps: [boot],
        wanted: 'up',
        checks: [hasOutcome, laterByAtMost(secondsUntilParking), ...checks],
      },
    ],
  };
}

const listsFirst = (unit: string): string => `services: [${unit}, corosync, pacemaker]\n`;
const precedesCluster = (unit: string): Check[] => [activeBefore(`${unit}.service`, 'corosync.service')];

/** `muster install` enables the other services of the file. */
const staticUnit = (...unit: string[]): string => oneshot({ unit, install: '' });
const scrubConflicts = unitFiles({ 'scrub.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }) });
const withAlias = (...unit: string[]): string =>
  oneshot({ unit, install: 'WantedBy=multi-user.target\nAlias=sql.service' });
const resourcesNeed = (unit: string): Record<string, string> =>
  unitFiles({ 'resource-agents-deps.target.d/site.conf': `[Unit]\nRequires=${unit}\nAfter=${unit}\n` });
const afterMuster = { 'app.service': oneshot({ unit: ['After=muster.service'] }) };

const lateStart: Life = {
  title: 'a unit between a service and pacemaker',
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  config: parksSoon + listsFirst('replica'),
  site: {
    'replica.service': oneshot({}),
    'data.service': oneshot({ unit: ['After=replica.service'], start: 'systemctl is-active replica; sleep 2' }),
  },
  files: resourcesNeed('data.service'),
  events: [
    {
      title: 'keeps its place after parking',
      steps: [...bootAndPark, killMuster, sanReturns],
      wanted: 'up',
      checks: [startsOnce('data.service'), startInOrder('replica', 'data', 'pacemaker')],
    },
  ],
};

export const queuedJobLives: readonly Life[] = [
  lateStart,
  ordinaryBoot('a service in conflict with pacemaker', {
    fields: listsFirst('scrub'),
    files: scrubConflicts,
    checks: precedesCluster('scrub'),
  }),
  ordinaryBoot('a prerequisite in conflict with it', {
    fields: '  clean: { unit: scrub.service, start: true }\n',
    files: scrubConflicts,
    checks: precedesCluster('scrub'),
  }),
  ordinaryBoot('a service in conflict with the boot', {
    fields: listsFirst('scrub'),
    files: unitFiles({
      'scrub.service': staticUnit('Conflicts=slow.service'),
      'slow.service': oneshot({ start: until('! systemctl list-jobs | grep -q muster-gate') + '; sleep 1' }),
    }),
    units: [...cluster, 'slow.service'],
    checks: [startsOnce('slow.service'), ...precedesCluster('scrub')],
  }),
  ordinaryBoot('a service that closes a cycle of jobs', {
    fields: listsFirst('prepare'),
    files: unitFiles({ 'prepare.service': staticUnit('After=multi-user.target', 'Before=corosync.service') }),
    checks: precedesCluster('prepare'),
  }),
  ordinaryBoot('a service under its alias', {
    fields: listsFirst('sql'),
    site: { 'db.service': withAlias() },
    checks: precedesCluster('db'),
  }),
  ordinaryBoot('a queued prerequisite under its alias', {
    fields: '  sql: { unit: sql.service }\n',
    site: { 'db.service': withAlias('After=corosync.service') },
    checks: precedesCluster('db'),
  }),
  ordinaryBoot('a queued prerequisite of pacemaker', {
    fields: `  store: { unit: store.service }\n${listsFirst('app')}`,
    site: {
      'app.service': oneshot({}),
      'store.service': oneshot({
        unit: ['After=app.service', 'Before=pacemaker.service'],
        install: 'WantedBy=pacemaker.service',
      }),
    },
    checks: precedesCluster('store'),
  }),
  ordinaryBoot('a service that requires a queued unit', {
    fields: listsFirst('app'),
    site: {
      'app.service': oneshot({ unit: ['Requires=db.service', 'After=db.service'] }),
      'db.service': oneshot({ unit: ['After=corosync.service'] }),
    },
    checks: [activeBefore('db.service', 'app.service')],
  }),
  ordinaryBoot('a last service that pacemaker needs', {
    fields: 'services: [corosync, pacemaker, db]\n',
    site: { 'db.service': oneshot({ start: 'sleep 1' }) },
    files: resourcesNeed('db.service'),
    checks: [startInOrder('db', 'pacemaker')],
  }),
  ordinaryBoot('a service that the network waits for', {
    fields: `  net: { path: /run/net }\n${listsFirst('firewall')}`,
    site: {
      'firewall.service': oneshot({ unit: ['Before=network-pre.target', 'Wants=network-pre.target'] }),
      'net.service': oneshot({ unit: ['After=network-pre.target'], start: 'touch /run/net' }),
    },
    checks: [startInOrder('firewall', 'net'), ...precedesCluster('net')],
  }),
  ordinaryBoot('a service that brings the ring address', {
    fields: `bootWait: 3s\n${listsFirst('tunnel')}`,
    lab: { daemons: 'dummy', ring: 'late' },
    site: {
      'tunnel.service': oneshot({ unit: ['Before=corosync.service'], start: 'ip address add 10.77.0.11/24 dev host0' }),
    },
    checks: [startsOnce('tunnel.service'), ...precedesCluster('tunnel')],
  }),
  ordinaryBoot('a oneshot that systemd has run', {
    fields: listsFirst('vlan'),
    site: {
      'vlan.service': runsOnlyOnce.replace('Before=corosync.service', 'Wants=network.target\nBefore=network.target'),
    },
    checks: [startsOnce('vlan.service')],
  }),
  ordinaryBoot('a corosync with two slow commands', {
    fields: '',
    files: unitFiles({
      'corosync.service.d/slow.conf': `[Service]\nTimeoutStartSec=10s\n${'ExecStartPre=/bin/sleep 7.5\n'.repeat(3)}`,
    }),
    checks: [startsOnce('corosync.service')],
  }),
  ordinaryBoot('a service that systemd skips', {
    fields: listsFirst('login'),
    site: { 'login.service': oneshot({ unit: ['ConditionPathExists=/etc/no-targets'] }) },
    outcome: 'failed',
    checks: [],
  }),
  ordinaryBoot('an optional one for another kernel', {
    fields: listsFirst('{ unit: paths, required: false }'),
    site: { 'paths.service': oneshot({ unit: ['ConditionKernelCommandLine=multipath=on'] }) },
    outcome: 'degraded',
    checks: [],
  }),
  ordinaryBoot('a first service after muster.service', {
    fields: listsFirst('app'),
    site: afterMuster,
    checks: precedesCluster('app'),
  }),
  ordinaryBoot('a last service after muster.service', {
    fields: 'services: [corosync, pacemaker, app]\n',
    site: afterMuster,
    checks: [hasState('app.service', 'active')],
  }),
];
