import { describe, expect, it } from 'vitest';
import { createCondition, describeConditionSpec, prerequisiteKinds } from '../../../../src/prerequisites/spec.ts';
import type { ScriptedAnswer } from '../../../harnesses/simulation/commands.ts';
import { testContract } from '../../contract.ts';
import { commands } from '../../explanations/commands.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { createWorld, polling, record, type World } from '../../support/world.ts';

const check = { command: ['san-check'], tryTimeout: 5000, exit: [0], contains: undefined } as const;
const config = specOf('corosync-config', { 'corosync-config': 'valid' });

for (const [spec, argv] of [
  [specOf('command', check), ['san-check']],
  [config, ['corosync', '-t']],
] as const) {
  const answers = (answer: ScriptedAnswer) => (world: World) => {
    world.commands.answer(argv, answer);
    world.files.remove('/etc/corosync/corosync.conf');
  };
  testContract({
    spec,
    met: answers({}),
    unmet: answers({ exitCode: 8, stderr: 'not yet' }),
    broken: answers({ exitCode: undefined, spawnError: 'ENOENT' }),
    unknown: answers({ exitCode: undefined, spawnError: 'EMFILE' }),
    hangs: answers({ takes: Infinity }),
  });
}

describe('command: explanations', () => testExplanations(commands));

it.each([
  [['echo', 'a', '|', 'wc'], "echo a '|' wc"],
  [['test', '-e', '$HOME/a b', ''], "test -e '$HOME/a b' ''"],
  [['A=b', '--to=a,b'], "'A=b' --to=a,b"],
  [['tool', '--password', 'se cret', '*'], "tool --password *** '*'"],
  [['sh', '-c', 'tool --password=secret'], "sh -c 'tool --password=***'"],
] as const)('the command %j is shown as a shell needs it', (command, shown) => {
  expect(describeConditionSpec(specOf('command', { ...check, command }))).toBe(`command ${shown}`);
});

it('a long command stays whole, so that it can be pasted', async () => {
  const line = 'pg_isready --host=database.storage.example.org --port=5432 --dbname=orders --timeout=3 --quiet';
  const command = ['pg_isready', ...line.split(' ').slice(1)] as const;
  const spec = specOf('command', { ...check, command });
  const world = createWorld();
  world.commands.answer(command, { exitCode: 2 });
  const recorder = await record(createCondition(spec, polling, world), world);

  expect(describeConditionSpec(spec)).toBe(`command ${line}`);
  expect(recorder.last.reason).toBe(`${line} exited with 2`);
});

describe('command', () => {
  it.each([
    [{ command: ['a', 'b'] }, { ...check, command: ['a', 'b'], tryTimeout: 10_000 }],
    [
      { command: ['a'], exit: 3, tryTimeout: '500ms' },
      { ...check, command: ['a'], exit: [3], tryTimeout: 500 },
    ],
    [
      { command: ['a'], exit: [0, 3], contains: 'ok' },
      { ...check, command: ['a'], exit: [0, 3], contains: 'ok', tryTimeout: 10_000 },
    ],
  ])('reads %j', (input, settings) => expect(prerequisiteKinds.command.schema.parse(input)).toEqual(settings));

  it.each([
    [
      { command: 'chronyc waitsync 1' },
      'must be a list of the program and its arguments (there is no shell), such as `["chronyc","waitsync","1"]`',
    ],
    [{ command: ['sleep', 1] }, 'each argument must be text: put numbers and `true` or `false` in quotes'],
    [{ command: [] }, 'must name a program first'],
    [{ command: ['a\0'] }, 'cannot have a NUL character'],
    [{ command: ['a'], exit: 256 }, 'must be an exit code from 0 to 255'],
    [{ command: ['a'], exit: 'zero' }, 'must be an exit code from 0 to 255, or a list of them'],
    [{ command: ['a'], contains: '(' }, 'must be a regular expression: '],
    [{ command: ['a'], tryTimeout: '5M' }, 'means months'],
  ])('refuses %j', (input, message) => {
    const result = prerequisiteKinds.command.schema.safeParse(input);
    expect(result.error?.issues.map(issue => issue.message)).toEqual([expect.stringContaining(message)]);
  });
});

describe('corosync-config', () => {
  const invalid: ScriptedAnswer = { exitCode: 8, stderr: 'parse error in config: No valid name found for local host' };

  async function waiting(): Promise<{ world: World; recorder: Awaited<ReturnType<typeof record>> }> {
    const world = createWorld();
    world.commands.answer(['corosync', '-t'], invalid);
    world.files.put('/etc/corosync/corosync.conf');
    world.links.set('eth1', { up: true, carrier: true });
    const recorder = await record(createCondition(config, polling, world), world);
    // Past the first quick looks: the next by the clock alone would be 10 s away.
    await world.clock.advance(26_000);
    world.commands.answer(['corosync', '-t'], {});
    return { world, recorder };
  }

  it.each([
    [
      'the ring address appears',
      (world: World) => world.links.set('eth1', { up: true, carrier: true, addresses: ['10.77.0.11'] }),
    ],
    ['the file changes', (world: World) => world.files.put('/etc/corosync/corosync.conf', { text: 'totem {}' })],
  ])('is checked again at once when %s', async (_event, happens) => {
    const { world, recorder } = await waiting();
    expect(recorder.last.status).toBe('unmet');
    happens(world);
    await world.clock.advance(0);
    expect(recorder.last.status).toBe('met');
    recorder.abort.abort();
  });

  it('is also polled, because no event reports that a name begins to resolve', async () => {
    const { world, recorder } = await waiting();
    await world.clock.advance(10_000);
    expect(recorder.last.status).toBe('met');
    recorder.abort.abort();
  });

  it('can only be `valid`', () => {
    const result = prerequisiteKinds['corosync-config'].schema.safeParse({ 'corosync-config': true });
    expect(result.error?.issues.map(issue => issue.message)).toEqual(['must be `valid`']);
  });
});
