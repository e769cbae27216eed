import { expect, it, vi } from 'vitest';
import {
  buildCommandWithEmptyRunDir,
  extractFirstOutputLine,
  InconclusiveCheckError,
  readToolOutput,
  runForecastTool,
  type ToolRunContext,
} from '../../../src/advice/next-boot/run-tool.ts';
import type { CommandResult } from '../../../src/system/ports.ts';
import { ChangingNode } from '../support/changing-node.ts';

const success: CommandResult = {
  exitCode: 0,
  signal: undefined,
  timedOut: false,
  spawnError: undefined,
  stdout: 'out',
  stderr: '',
};
const run = vi.fn<ToolRunContext['ports']['commands']['run']>();

function answering(result: Partial<CommandResult>): ToolRunContext {
  const { ports } = new ChangingNode();
  run.mockResolvedValue({ ...success, ...result });
  return { ports: { ...ports, commands: { ...ports.commands, run } }, signal: new AbortController().signal };
}

it.each<[Partial<CommandResult>, Error]>([
  [{ exitCode: undefined, spawnError: 'ENOENT' }, new InconclusiveCheckError('nft is not installed')],
  [{ exitCode: undefined, spawnError: 'EACCES' }, new InconclusiveCheckError('nft is not executable')],
  [{ exitCode: undefined, spawnError: 'EAGAIN' }, new Error('nft gave no answer')],
  [{ exitCode: undefined, timedOut: true }, new Error('nft gave no answer')],
  [{ exitCode: 137 }, new Error('nft gave no answer')],
  [{ exitCode: 143 }, new Error('nft gave no answer')],
  [{ exitCode: 125 }, new InconclusiveCheckError('out')],
  [{ exitCode: 1, stderr: 'unshare: refused' }, new InconclusiveCheckError('unshare: refused')],
  [{ exitCode: 124 }, new InconclusiveCheckError('nft: out')],
  [{ exitCode: 1 }, new InconclusiveCheckError('nft: out')],
])('%j gives no output', async (result, error) => {
  await expect(readToolOutput(['nft', 'list'], answering(result))).rejects.toStrictEqual(error);
});

it('returns an answer, within limits of time and size', async () => {
  expect(await runForecastTool(['nft'], answering({ exitCode: 1 }))).toMatchObject({ exitCode: 1 });
  const asker = answering({ stderr: 'noise' });
  expect(await readToolOutput(['nft', 'list'], asker)).toBe('out');
  expect(run).toHaveBeenLastCalledWith(['nft', 'list'], { timeout: 25_000, signal: asker.signal, maxOutput: 2 ** 25 });
});

it.each([
  [{ stderr: '\nfirst\nsecond' }, 'first'],
  [{ stdout: '' }, 'no answer'],
  [{ stdout: 'x'.repeat(201) }, 'x'.repeat(200)],
])('quotes one short line (%#)', (result, line) => {
  expect(extractFirstOutputLine({ ...success, ...result })).toBe(line);
});

it('runs a script only after /run is hidden', () => {
  expect(buildCommandWithEmptyRunDir('work', 'a').join(' ')).toBe(
    'unshare --mount --propagation=slave sh -ec mount -n -t tmpfs -o mode=755 tmpfs /run || exit 125; work sh a',
  );
});
