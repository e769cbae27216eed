import { expect, it } from 'vitest';
import { runCorosyncWithoutLogging } from '../../../../src/advice/next-boot/corosync/run-without-logs.ts';
import type { CommandRunner } from '../../../../src/system/ports.ts';
import { askNode } from '../support/running-node.ts';

const text =
  'totem {\nkeyfile: /key\n}\nlogging {\nlogfile: /var/log/a/b\n}\nnodelist {\nnode {\nname: n1\nring0_addr: 127.0.0.1\n}\n}';

it('hides the logs from corosync in a private mount namespace', async () => {
  const { stdout } = await askNode({}, ({ ports, signal }) => {
    const run: CommandRunner['run'] = async (argv, options) => ({
      ...(await ports.commands.run(argv, options)),
      stdout: argv.join(' '),
    });
    return runCorosyncWithoutLogging(
      ['corosync', '-t'],
      { path: '/conf', text },
      { ports: { ...ports, commands: { ...ports.commands, run } }, signal },
    );
  });
  expect(stdout).toMatch(
    /^unshare --mount --propagation=slave sh -c .*\/dev\/log.* sh \/conf \/var\/log\/a\/b -- corosync -t$/s,
  );
});
