import { describe, expect, test } from 'vitest';
import { verbDefinitions } from '../../../src/commands/verbs.ts';
import { exitStatusMeanings } from '../../../src/lib/messages/exit-status.ts';
import { node } from '../../commands/support/node.ts';
import { parser } from '../support/parser.ts';

const verbs = verbDefinitions.map(({ name }) => name);

describe('--help', () => {
  test('begins with what to try, and has every exit status', async () => {
    const { code, out, err } = await node().run('--help');
    expect([code, err]).toEqual([0, '']);
    for (const verb of verbs) expect(out).toMatch(new RegExp(`^  ${verb} .*[A-Z]`, 'm'));
    const words = out.replaceAll(/\s+/g, ' ');
    for (const [status, meaning] of exitStatusMeanings) expect(words).toContain(` ${status} ${meaning}`);
  });

  test('groups the verbs, each in one group', async () => {
    const { out } = await node().run('--help');
    const [, ...groups] = out
      .slice(0, out.indexOf('\nFirst steps:'))
      .split(/^(?=[A-Z][^\n]*:$)/m)
      .slice(1);
    const shown = groups.map(group => [...group.matchAll(/^ {2}([a-z]+) /gm)].map(match => match[1]));
    expect(shown.flat().toSorted()).toEqual(['help', ...verbs].toSorted());
  });

  test('help VERB is VERB --help', async () => {
    expect(await node().run('help', 'up')).toEqual(await node().run('up', '--help'));
    expect(await node().run('help')).toEqual(await node().run('--help'));
    expect(await node().run('help', 'help')).toEqual(await node().run('--help'));
  });

  test.each(verbs)('of %s shows its options and an example that the program understands', async verb => {
    const { code, out, err } = await node().run(verb, '--help');
    expect([code, err]).toEqual([0, '']);
    const examples = (out.split('\nExamples:\n')[1] ?? '').trimEnd().split('\n');
    expect(examples.length).toBeGreaterThan(0);
    const program = parser();
    for (const example of examples) {
      const words = /muster ((?:[\w.-]+ ?)+)/.exec(example)?.[1]?.trim().split(' ') ?? [];
      const command = program.commands.find(candidate => candidate.name() === words[0]);
      expect(command?.name()).toBe(verb);
      const { unknown } = command?.parseOptions(words.slice(1)) ?? { unknown: ['?'] };
      expect(unknown).toEqual([]);
    }
  });

  test('every line of it fits a terminal of 80 columns', async () => {
    for (const verb of ['', ...verbs]) {
      const { out } = await node().run(...(verb ? [verb] : []), '--help');
      for (const line of out.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
    }
  });

  test('--version is the version and nothing else', async () => {
    expect(await node().run('--version')).toEqual({ code: 0, out: '0.1.0\n', err: '' });
  });
});
