/** muster cannot run in this boot, so the fallback's script parks jobs that nobody has listed. */
import { startInOrder, startsOnce } from '../checks.ts';
import { boot, defaultConfig, onDummies, withMuster, type Life } from '../life.ts';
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

export const parkingWithoutMusterLives: readonly Life[] = [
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
      fallbackMessage: 'the file has fallback: hold',
    })),
  },
];
