/** The main events of a node, with the tools of its own system. */
import { expect } from 'vitest';
import { minTimeoutMs, poll } from '../../../../../harnesses/lab/poll.ts';
import type { Family } from '../../families.ts';
import { readFindings } from '../../site.ts';
import { startInOrder } from '../checks.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  defaultConfig,
  sanReturns,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { oneshot, usesClusterAfter } from '../unit-texts.ts';

const site = {
  'after.service': usesClusterAfter('pacemaker.service'),
  'requires.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'] }),
};
const inTheirOrder = ['after', 'requires'].map(unit => startInOrder('corosync', 'pacemaker', unit));
const waitsFor = (time: string): string => `sed -i 's/^bootWait:.*/bootWait: ${time}/' /etc/muster/muster.yaml`;

/** Both the status and the login message say how to end the wait, because `crm cluster stop` does not. */
const followAdviceToStop: Step = async (node, way) => {
  if (way === 'enable') return node.execChecked(['crm', 'cluster', 'stop']);
  expect((await node.muster(['status'])).stdout).toContain('muster down');
  await node.execChecked(['sh', '-c', 'until grep -q "muster down" /run/motd.d/muster; do sleep 0.2; done']);
  return node.execChecked(['muster', 'down']);
};

const advisesCrmsh: Step = withMuster(async node => {
  // Early in the boot muster.service is inactive too, because its job has not run yet.
  await node.waitForBoot(minTimeoutMs);
  await poll(
    'muster has ended',
    minTimeoutMs,
    async () => (await node.unit('muster.service')).activeState !== 'activating',
  );
  expect((await node.muster(['status'])).stdout).toContain('crm cluster enable');
  expect((await node.muster(['plan'])).stdout).toContain('crm cluster enable');

  // muster 0.3.0 has left this link.
  await node.systemctl('enable', 'corosync');
  const { remedy = '' } = (await readFindings(node)).find(({ code }) => code === 'corosync-enabled') ?? {};
  await node.execChecked(['sh', '-c', remedy.replace(/.*: /, '')]);
  expect(await node.unit('corosync.service')).toMatchObject({ unitFileState: 'disabled' });
});

export function listMainEvents(family: Family): Life {
  const { tool, program } = family;
  const isCrmsh = tool === 'crm';
  const withoutSite = `systemctl disable ${Object.keys(site).join(' ')}`;
  const events: Event[] = [
    { title: 'a boot', steps: [boot], wanted: 'up', checks: inTheirOrder },
    {
      title: 'the SAN comes while the boot waits',
      steps: [...bootWithoutSan, sanReturns],
      wanted: 'up',
      checks: inTheirOrder,
    },
    {
      title: 'the SAN comes after the boot',
      steps: [waitsFor('3s'), ...bootAndPark, sanReturns],
      wanted: 'up',
      checks: inTheirOrder,
    },
    {
      title: `${tool} cluster start during the wait`,
      steps: [...bootAndPark, `${tool} cluster start`],
      wanted: 'up',
      checks: inTheirOrder,
    },
    {
      title: 'a damaged program',
      steps: [sanReturns, withMuster(`mv ${program} /root/muster; install /dev/null ${program}`), boot],
      wanted: 'up',
      fallsBack: true,
      checks: inTheirOrder,
    },
    {
      title: 'a stop during the wait, and then the SAN',
      steps: [
        withMuster(`mv /root/muster ${program}`),
        withoutSite,
        ...bootAndPark,
        isCrmsh ? followAdviceToStop : 'pcs cluster stop --force',
        sanReturns,
      ],
      wanted: 'down',
    },
    {
      title: `${tool} cluster disable, and a boot`,
      steps: [`${tool} cluster disable`, boot, ...(isCrmsh ? [advisesCrmsh] : [])],
      wanted: 'down',
    },
    { title: 'the removal of muster, and a boot', steps: [withMuster(family.remove), boot], wanted: 'down' },
    { title: `${tool} cluster enable, and a boot`, steps: [`${tool} cluster enable`, boot], wanted: 'up' },
  ];
  return {
    title: family.title,
    family,
    lab: isCrmsh ? {} : { daemons: 'dummy-pcsd' },
    config: `${defaultConfig}bootWait: 90s\n`,
    site,
    units: [],
    arrange: family.setUp,
    install: family.install,
    events,
  };
}
