/** muster cannot run or has not run yet, so the fallback's script parks jobs that nobody has listed. */
import { manualInstallPaths } from '../../../../../../src/commands/install/layout.ts';
import { activeBefore, hasState, neverStarts, startInOrder, startsOnce } from '../checks.ts';
import { boot, bootAndPark, defaultConfig, onDummies, sanReturns, waitFor, withMuster, type Life } from '../life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, until } from '../waiting-unit-steps.ts';
import { program } from './fallback.ts';

const config = `${defaultConfig}services: [link, tunnel, corosync, pacemaker]\n`;
const bootWithoutMuster = [withMuster(`chmod -x ${program}`), boot];
const untilFailed = (unit: string): string => until(`systemctl -q is-failed ${unit}`);

const site = {
  'link.service': oneshot({ start: 'sleep 1' }),
  'tunnel.service': oneshot({ unit: ['After=link.service'] }),
  'db.service': afterCluster('Requires=pacemaker.service'),
  'agent.service': oneshot({ unit: ['Requires=db.service'] }),
  'shop.service': oneshot({ unit: ['After=db.service'], start: 'systemctl -q is-active db' }),
};
const files = unitFiles({
  'routes.service': '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/routes\n',
  'corosync.service.d/site.conf':
    '[Unit]\nRequires=routes.service\nRequisite=tunnel.service\nAfter=routes.service tunnel.service\n',
});
const end = {
  wanted: 'up',
  fallsBack: true,
  checks: [startInOrder('link', 'tunnel', 'corosync', 'pacemaker', 'db', 'shop'), startsOnce('agent.service')],
} as const;

/** The gate parks the jobs only once muster runs, and muster has never seen it shut. */
const killGateBeforeMuster = unitFiles({
  'muster.service.d/kill.conf': `[Service]\nExecStartPre=/bin/sh -c '${until('systemctl kill --kill-who=main -s KILL muster-gate')}'\n`,
  'muster-gate.service.d/slow.conf': `[Service]
ExecStopPost=
ExecStopPost=/bin/sh -c '${until('journalctl -b -u muster | grep -q "san: not met"')}'
ExecStopPost=-/bin/sh ${manualInstallPaths.fallback} gate-ended
`,
});

const bootAndHold = [...bootWithoutMuster, withMuster(untilFailed('muster-fallback')), waitFor('multi-user.target')];
const held = { wanted: 'up', fallsBack: true, fallbackMessage: 'the file has fallback: hold' } as const;

const stopsOnHeldNode: Life = {
  title: 'stops on a node that the fallback holds',
  ...onDummies,
  config: `${defaultConfig}services: [corosync, pacemaker, web]\nfallback: hold\n`,
  site: {
    'store.service': oneshot({}),
    'shop.service': afterCluster('Requires=pacemaker.service', 'Wants=store.service'),
    'db.service': afterCluster('Requires=pacemaker.service store.service'),
    'web.service': afterCluster(),
  },
  events: [
    {
      title: 'count for a dependency and for a service of the file',
      steps: [...bootAndHold, 'systemctl stop store web; systemctl start pacemaker'],
      ...held,
      checks: [startInOrder('pacemaker', 'shop'), neverStarts('db.service'), neverStarts('web.service')],
    },
  ],
};

const requiresAfterKilledGate: Life = {
  title: 'a service with `requires` behind a gate that is killed as muster starts',
  ...onDummies,
  config: `${defaultConfig}  spool: { path: /run/spool }\nservices: [corosync, pacemaker, { unit: mail, requires: [spool] }]\n`,
  site: {
    'mail.service': afterCluster(),
    'shop.service': afterCluster('Requires=mail.service', 'After=mail.service'),
    'spool.service': oneshot({ unit: ['After=pacemaker.service'], start: 'sleep 1; touch /run/spool' }),
  },
  files: killGateBeforeMuster,
  events: [
    {
      title: 'is not pulled in by a waiting unit',
      steps: [...bootAndPark, sanReturns],
      wanted: 'up',
      checks: [activeBefore('spool', 'shop'), startInOrder('pacemaker', 'mail', 'shop')],
    },
  ],
};

export const parkingWithoutMusterLives: readonly Life[] = [
  stopsOnHeldNode,
  requiresAfterKilledGate,
  {
    title: 'a gate that is killed as muster starts',
    ...onDummies,
    site: { 'store.service': oneshot({}), 'shop.service': afterCluster('Wants=store.service') },
    files: killGateBeforeMuster,
    events: [
      {
        title: 'leaves muster a list on which a stop counts',
        steps: [
          ...bootAndPark,
          withMuster(until('systemctl show -p Wants store | grep -q parked-by-muster')),
          'systemctl stop store',
          sanReturns,
        ],
        wanted: 'up',
        checks: [startInOrder('pacemaker', 'shop'), hasState('store.service', 'inactive')],
      },
    ],
  },
  {
    title: 'a killed gate without muster',
    ...onDummies,
    config,
    site,
    files,
    events: [
      {
        title: 'loses no order, and repeats no oneshot',
        steps: [...bootWithoutMuster, withMuster(`${untilFailed('muster')}; systemctl kill -s KILL muster-gate`)],
        ...end,
      },
    ],
  },
  {
    title: 'a node that the fallback holds',
    ...onDummies,
    config: `${config}fallback: hold\n`,
    site,
    files,
    events: ['pacemaker', 'corosync; systemctl start pacemaker'].map(units => ({
      title: `comes up with \`systemctl start ${units}\``,
      steps: [
        ...bootWithoutMuster,
        withMuster(`${untilFailed('muster-fallback')}; ${untilFailed('shop')}; systemctl start ${units}`),
      ],
      ...end,
      ...held,
    })),
  },
];
