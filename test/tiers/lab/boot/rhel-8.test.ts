/** One boot of the node that stands in for RHEL 8. `npm run test:full` has its whole life. */
import { expect, test } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs } from '../../../harnesses/lab/poll.ts';
import { bootHasEnded } from '../support/boot-phases.ts';
import { relayUnit, rhel8 } from '../support/families.ts';
import { deploy, readReport } from '../support/site.ts';

const config = `version: 1
${bootHasEnded.fields}prerequisites:
  san: { path: /srv/san }
  login: { command: [sh, -c, 'test -e /srv/san', --password=hunter2] }
`;

test('a prerequisite that comes after the boot starts the cluster at once', async () => {
  await using lab = await Lab.create({ ...rhel8.lab, daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await rhel8.prepare?.(node);
  await deploy(node, { config });
  await node.boot();
  await bootHasEnded.reach(node);

  await node.write('/srv/san', '');
  await node.waitForUnit('muster.service', 'active', minTimeoutMs);

  const { outcome, attempt, events } = await readReport(node);
  expect({ outcome, attempt }).toEqual({ outcome: 'ready', attempt: null });
  expect(events.filter(({ type }) => type === 'gate-blocked')).toEqual([]);
  expect(await node.unit(relayUnit)).toMatchObject({ activeState: 'active' });
  expect(await node.journal()).not.toContain('hunter2');
});
