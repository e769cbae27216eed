import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { listVisibleOptions, verbDefinitions } from '../../../src/commands/verbs.ts';
import { startShells, type Shells } from '../support/shells.ts';

describe('in bash', () => {
  let shells: Shells;
  beforeAll(() => {
    shells = startShells();
  });
  afterAll(() => shells[Symbol.dispose]());

  test('every verb and each of its options is offered', () => {
    const [first, ...rest] = shells.bash(['muster ', ...verbDefinitions.map(({ name }) => `muster ${name} --`)]);
    expect(first?.offered).toEqual([...verbDefinitions.map(({ name }) => name), 'help']);
    expect(rest.map(({ offered }) => offered)).toEqual(
      verbDefinitions.map(verb => listVisibleOptions(verb).map(({ long }) => long)),
    );
  });

  test.each<[string, string[]]>([
    ['muster u', ['up', 'uninstall']],
    ['muster help st', ['status']],
    ['muster --', ['--help', '--version']],
    ['muster -h st', ['status']],
    ['muster xyzzy --', []],
    ['muster up --wi', ['--without']],
    ['muster up --without ', ['data', 'ring0', 'nas-1', 'nas-2']],
    ['muster up --without data n', ['nas-1', 'nas-2']],
    ['muster up --without data --rec', ['--recover']],
    ['muster check d', ['data']],
    ['muster check data r', ['ring0']],
    ['muster up --format ', ['text', 'json']],
    ['muster up --format=j', ['json']],
    ['muster up --color a', ['auto', 'always']],
    ['muster rehearse --delay d', ['data=']],
    ['muster rehearse --delay=d', ['data=']],
    ['muster rehearse --delay data=30s --fail pace', ['pacemaker']],
    ['muster rehearse --fail foo', [String.raw`foo\\x2dbar`]],
    ['muster rehearse --fail a@b:', ['c']],
    ['muster schema s', ['scenario']],
    ['muster completion ', ['bash', 'zsh', 'fish']],
    ['muster report --boot ', ['0', '-1', '-2']],
    ['muster report --compare a', ['all']],
    ['muster down ', []],
    ['muster rehearse --seed ', []],
  ])('%j offers %j', (line, offers) => {
    expect(shells.bash([line])[0]?.offered).toEqual(offers);
  });

  test.each([
    ['muster check -c other.yaml ', '--config other.yaml'],
    ['muster check --config other.yaml ', '--config other.yaml'],
    ['muster check --config=other.yaml ', '--config other.yaml'],
    ['muster up -c ~/my.yaml --without ', '--config HOME/my.yaml'],
  ])('%j asks for the names of that file', (line, config) => {
    shells.bash([line]);
    const asked = `completion --names prerequisites ${config.replace('HOME', shells.folder)}\n`;
    expect(shells.calls().endsWith(asked)).toBe(true);
  });

  test('hostile names and lines are quoted, and nothing of them is run', () => {
    const [offer] = shells.bash(['muster check -c hostile ']);
    expect(offer?.offered).toEqual([
      String.raw`a\ b`,
      String.raw`\$\(touch\ harmed\)`,
      '\\`touch\\ harmed\\`',
      String.raw`it\'s`,
      String.raw`q\"q`,
      String.raw`\;touch\ harmed`,
      String.raw`\*`,
      '-x',
    ]);
    shells.bash([
      'muster check -c $(touch${IFS}harmed) ',
      'muster check $(touch harmed)',
      'muster `touch harmed` --',
      'muster up --format=$(touch harmed)',
      'muster up --config=$(touch${IFS}harmed) --without ',
    ]);
    expect(shells.wasHarmed()).toBe(false);
  });
});
