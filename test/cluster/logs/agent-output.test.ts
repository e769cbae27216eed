import { expect, test } from 'vitest';
import { addAgentOutputToFailures, agentOutputJournalCommand } from '../../../src/cluster/logs/agent-output.ts';
import { failures, stopped, viewOf } from '../../advice/resources/support/cluster.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';

async function reasonWith(stdout: string, besides = failures('app_start_0', ['n1'], '')): Promise<string | undefined> {
  const host = createVirtualHost();
  host.commands.answer([...agentOutputJournalCommand, '_UID=0'], { stdout });
  const view = viewOf({ shown: stopped('app', '', 'stonith:fence_lab'), besides });
  return (await addAgentOutputToFailures(view.failures, { view, node: 'n1' }, host, new AbortController().signal))[0]
    ?.reason;
}

const line = String.raw` notice: app_start_0@n1 output [ starting\nno key\n ]`;

test.each([line, String.raw` notice: n1-app_start_0:7 [ no key\n ]`, ' warning: fence_lab[12] stderr: [ no key ]'])(
  'reads the last words from %s',
  async logged => {
    expect(await reasonWith(logged)).toBe('error; its agent printed: no key');
  },
);

test('ignores the output of another operation, and adds none to a given reason or to the failure of a peer', async () => {
  expect(await reasonWith(line.replace('app', 'webapp'))).toBe('error');
  expect(await reasonWith(line, failures('app_start_0', ['n1'], 'no data'))).toBe('no data');
  expect(await reasonWith(line, failures('app_start_0', ['n2'], ''))).toBe('error');
});
