import { expect, it } from 'vitest';
import { compareCorosyncConfWithPeers } from '../../../src/advice/node/peer-corosync-conf.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { factsWith } from '../support/node-facts.ts';

it('advises a comparison with the peer that differs, and a login only to the one that is silent', async () => {
  const conf = corosyncConf(4);
  const files = {
    [defaultCorosyncConfPath]: conf,
    '/proc/sys/kernel/hostname': 'n1\n',
    '/var/lib/pcsd/known-hosts': JSON.stringify({ known_hosts: { n1: {}, n2: {}, n3: {}, n4: {} } }),
  };
  const commands = createVirtualCommands(createVirtualClock());
  const ask = (peer: string): string[] => ['pcs', '--request-timeout=2', 'cluster', 'corosync', peer];
  commands.answer(ask('n2'), { stdout: conf });
  commands.answer(ask('n3'), { stdout: conf.replace('10.77.0.11', '10.77.0.21') });
  commands.answer(ask('n4'), { exitCode: 1, stderr: 'Error: Unable to authenticate to n4' });

  expect(
    await compareCorosyncConfWithPeers(factsWith({ files }), commands, new AbortController().signal),
  ).toMatchObject([
    { remedy: expect.stringMatching(/^compare: pcs cluster corosync n3 \| diff /) as string },
    {
      message: expect.stringContaining('(Unable to authenticate to n4)') as string,
      remedy: expect.stringContaining('pcs host auth n4;') as string,
    },
  ]);
});
