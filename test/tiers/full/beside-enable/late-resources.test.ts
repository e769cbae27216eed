/** muster's requests come later than the jobs of an enabled node. pacemaker may already probe and start its resources by then. */
import { expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { hasState, onBoth } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  debian11To13,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import {
  afterCluster,
  isIn,
  musterHasEnded,
  until,
  withEnable,
} from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';

const resources = ['db', 'app', 'report'];
const createResource = (xml: string): string => until(`cibadmin --create --scope resources --xml-text '${xml}'`);
/** The ban stands in for a peer that runs the resource. */
const createBanned = (id: string, discovery: string): string[] => [
  createResource(`<primitive id="${id}" class="systemd" type="${id}"/>`),
  `cibadmin --create --scope constraints --xml-text '<rsc_location id="ban-${id}" rsc="${id}" node="n1" score="-INFINITY" resource-discovery="${discovery}"/>'`,
];
const isProbed = (id: string): string => until(`cibadmin --query --scope status | grep -q ${id}_last_0`);
const areDown = until(`! systemctl -q is-active ${resources.join(' ')}`);
async function listActive(node: LabNode): Promise<string[]> {
  const states = await Promise.all(resources.map(id => node.unit(`${id}.service`)));
  return resources.filter((_, index) => states[index]?.activeState === 'active');
}
const cibIsSaved = until('grep -q ban-report /var/lib/pacemaker/cib/cib.xml');
const needsSpool = 'test -e /srv/spool';

const warnsOfEach: Check = async muster => {
  const { findings } = await readReport(muster);
  expect(findings.filter(({ code }) => code === 'left-to-resource')).toHaveLength(resources.length);
};

const afterProbe: Life = {
  suites: debian11To13,
  lab: { daemons: 'dummy-pcsd' },
  title: 'units of resources that the boot starts too',
  config: `${defaultConfig}  spool: { path: /srv/spool }
bootWait: 3s
services: [corosync, pacemaker, { unit: exporter, requires: [spool] }]
`,
  files: unitFiles({
    'db.service': oneshot({ start: needsSpool, install: '' }),
    'app.service': oneshot({ unit: ['After=exporter.service'] }),
    'report.service': oneshot({ unit: ['After=multi-user.target'], start: needsSpool }),
  }),
  site: { 'exporter.service': oneshot({ unit: ['Wants=db.service', 'After=db.service'] }) },
  arrange: 'systemctl enable app report; touch /srv/spool',
  events: [
    {
      title: 'do not run unnoticed after the probe',
      steps: [
        boot,
        ...resources.flatMap(id => createBanned(id, 'always')),
        cibIsSaved,
        'rm /srv/spool',
        boot,
        ...resources.map(isProbed),
        withMuster(isIn('report', 'failed')),
        areDown,
        'touch /srv/spool',
        withMuster(isIn('muster', 'active')),
      ],
      wanted: 'up',
      checks: [onBoth(async (node, which) => expect(await listActive(node), which).toEqual([])), warnsOfEach],
    },
  ],
};

const neverProbed: Life = {
  ...afterProbe,
  title: 'units that pacemaker never probes here',
  events: [
    {
      title: 'start late',
      steps: [
        boot,
        ...resources.flatMap(id => createBanned(id, 'never')),
        cibIsSaved,
        withMuster('rm /srv/spool'),
        boot,
        until('crmadmin --status n1 | grep -q S_IDLE'),
        withMuster(isIn('report', 'failed')),
        'touch /srv/spool',
        withMuster(isIn('muster', 'active')),
      ],
      wanted: 'up',
      checks: [onBoth(async (node, which) => expect(await listActive(node), which).toEqual(resources))],
    },
  ],
};

const cloneInStandby: Life = {
  ...afterProbe,
  title: 'the unit of a clone',
  arrange: 'systemctl enable app; touch /srv/spool',
  events: [
    {
      title: 'does not start on a node in standby',
      steps: [
        boot,
        createResource('<clone id="apps"><primitive id="app" class="systemd" type="app"/></clone>'),
        until('crm_attribute --node n1 --name standby --update on'),
        until('grep -q standby /var/lib/pacemaker/cib/cib.xml'),
        'rm /srv/spool',
        boot,
        isProbed('app'),
        areDown,
        'touch /srv/spool',
        withMuster(isIn('muster', 'active')),
      ],
      wanted: 'up',
      checks: [onBoth(async (node, which) => expect(await listActive(node), which).not.toContain('app'))],
    },
  ],
};

/** Like a container, this resource stops only while its runtime runs. */
const guestAgent = `#!/bin/sh
[ "$1" != stop ] || systemctl is-active runtime >>/root/stops
exec /usr/lib/ocf/resource.d/pacemaker/Dummy "$@"
`;
const guestPath = '/usr/lib/ocf/resource.d/pacemaker/Guest';
const guests =
  '<primitive id="db" class="systemd" type="db"/><primitive id="guest" class="ocf" provider="pacemaker" type="Guest"/>';

const neededForStop: Life = {
  suites: debian11To13,
  lab: { daemons: 'dummy-pcsd' },
  title: 'a later service that a resource needs',
  config: `${defaultConfig}services: [corosync, pacemaker, runtime]\n`,
  files: {
    ...unitFiles({
      'runtime.service': oneshot({}),
      'db.service': oneshot({ unit: ['Wants=runtime.service', 'After=runtime.service'], install: '' }),
    }),
    [guestPath]: guestAgent,
  },
  arrange: `chmod +x ${guestPath}; systemctl enable runtime`,
  events: [
    {
      title: 'outlasts pacemaker in muster down',
      steps: [
        boot,
        createResource(`<group id="guests">${guests}</group>`),
        until('crm_resource --locate --resource guest | grep -q "running on"'),
        musterHasEnded,
        withMuster('muster down --force'),
        withEnable('stop', 'pacemaker', 'corosync'),
      ],
      wanted: 'down',
      checks: [onBoth(async node => expect(await node.execChecked(['cat', '/root/stops'])).toBe('active'))],
    },
  ],
};

const waitsForGo = (...unit: string[]): string =>
  oneshot({ unit: ['After=pacemaker.service', ...unit], start: until('[ -e /run/go ]') });

const bootTargetAgain: Life = {
  ...onDummies,
  title: 'a resource that wants multi-user.target',
  config: `${defaultConfig}services: [corosync, pacemaker, slow, agent]\n`,
  site: { 'slow.service': waitsForGo(), 'agent.service': afterCluster() },
  files: unitFiles({ 'web.service': oneshot({ unit: ['Wants=multi-user.target'], install: '' }) }),
  events: [
    {
      title: 'costs no service its start',
      steps: [
        boot,
        isIn('slow', 'activating'),
        withMuster(isIn('muster-gate', 'inactive')),
        'systemctl start web',
        withMuster(until('[ -z "$(systemctl show -P Job muster-gate)" ]')),
        'touch /run/go',
      ],
      wanted: 'up',
      checks: [hasState('muster.service', 'active')],
    },
  ],
};

const sharedOneshot: Life = {
  ...onDummies,
  title: 'a oneshot that a resource shares with a parked unit',
  config: parksSoon,
  site: {
    'agent.service': waitsForGo('Requires=pacemaker.service', 'Wants=prepare.service'),
    'last.service': oneshot({ unit: ['After=multi-user.target'] }),
  },
  files: unitFiles({ 'prepare.service': '[Service]\nType=oneshot\nExecStart=/bin/touch /run/prepared\n' }),
  events: [
    {
      title: 'runs for the resource while that unit still starts',
      steps: [
        withMuster('rm /srv/san'),
        boot,
        withMuster(`${isIn('last', 'active')}; systemctl stop muster`),
        musterHasEnded,
        sanReturns,
        'systemctl start pacemaker',
        isIn('agent', 'activating'),
        until('! ls -d /run/muster/finished.* 2>/dev/null'),
        withMuster('[ -n "$(systemctl show -P Job muster-catch-up)" ]'),
        'rm /run/prepared; systemctl start prepare; test -e /run/prepared',
        'touch /run/go',
      ],
      wanted: 'up',
    },
  ],
};

compareBesideEnable([afterProbe, neverProbed, cloneInStandby, neededForStop, bootTargetAgain, sharedOneshot]);
