/** No test node has systemd 239, 245 or 249. So a table says which names they know. */
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { unitFileTemplates } from '../../src/commands/install/embedded/texts.ts';
import { buildSystemdRunCommand } from '../../src/system/host/programs/run-program.ts';
import { config } from '../advice/support/node.ts';
import { machine } from '../commands/install/support/machine.ts';
import {
  commands,
  directives,
  newerDirectives,
  newerVerbs,
  properties,
} from '../commands/install/support/systemd-names.ts';
import { read, root } from '../docs/support/pages.ts';

/** All that `muster install` writes for systemd, with and without a package. */
async function writtenUnits(): Promise<string> {
  const nodes = [machine(), machine()];
  nodes[0]?.usePackage();
  const stopOrder = config('prerequisites: { store: { unit: store } }');
  for (const node of nodes) await node.install(stopOrder);
  const files = nodes.flatMap(node => Object.entries(node.disk()));
  const own = files.filter(([path]) => /^\/etc\/systemd\/system\/.*\.(service|target|conf)$/.test(path));
  return [...Object.values(unitFileTemplates), ...own.map(([, text]) => text)].join('\n');
}

const sources = ['src', 'units', 'deploy', 'docs']
  .flatMap(folder => readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).map(name => `${folder}/${name}`))
  // That file has the keys of networkd, which are no directives of units.
  .filter(path => path !== 'src/advice/next-boot/network/unchecked-lines.ts')
  .filter(path => /\.(ts|ya?ml|md|service|target|sh)$|\/muster-guard$|scripts\/\w+$/.test(path));
const hints = sources.map(path => (path.endsWith('.ts') ? withoutComments(read(path)) : read(path))).join('\n');

function withoutComments(source: string): string {
  return source.replace(/^\s*(\/\*\*.*?\*\/|\/\/.*?$)/gms, '');
}

function unknownTo(version: number, names: readonly string[]): string[] {
  const known = [...directives, ...Object.keys(newerDirectives).filter(name => since(name) <= version)];
  return [...new Set(names)].filter(name => !known.includes(name)).sort();
}

const since = (name: string) => newerDirectives[name]?.since ?? Infinity;

describe('directives', () => {
  test.each([
    [239, ['OOMPolicy', 'ProtectClock', 'TimeoutStartFailureMode']],
    [245, ['TimeoutStartFailureMode']],
    [249, []],
  ])('of the written units that systemd %i ignores', async (version, ignored) => {
    const names = [...(await writtenUnits()).matchAll(/^(\w+)=/gm)].map(([, name = '']) => name);
    expect(names.length).toBeGreaterThan(80);
    expect(unknownTo(version, names)).toEqual(ignored);
  });

  test('in the texts are in the table', () => {
    const names = [...hints.matchAll(/(?<![\w$/.{-])((?:[A-Z]+[a-z]+)+[A-Z]*)=(?![=>])/g)].map(([, name = '']) => name);
    expect(names).toContain('TimeoutStartSec');
    expect(unknownTo(Infinity, names)).toEqual(properties);
  });
});

describe('commands', () => {
  const outside = buildSystemdRunCommand(['true'], { unit: 'a.service', timeout: 1 }).join(' ');
  /** An argv of the source reads like a line that somebody types. */
  const lines = `${outside}\n${hints}`.replace(/['"`],\s+['"`](?=[^'"`\s]+['"`])/g, ' ');

  test.each(Object.entries(commands))('%s: each verb and option is known to systemd 239', (program, known) => {
    const used = [...lines.matchAll(new RegExp(`(?<!as )\\b${program} ([^;:|()\`'"\\n&>]+)`, 'g'))].flatMap(
      ([, rest = '']) => wordsOf(rest, program),
    );
    expect(used).not.toEqual([]);
    expect(
      [...new Set(used)].filter(word => !known.includes(word) && !(`${program} ${word}` in newerVerbs)).sort(),
    ).toEqual([]);
  });
});

/** The options without their values, and the first other word of a program that has verbs. */
function wordsOf(rest: string, program: string): string[] {
  const words = rest.split(/\s+/);
  const options = words.flatMap(word => /^--?[\w-]+/.exec(word) ?? []);
  const verbs = /^(journalctl|systemd-run|systemd-cat)$/.test(program)
    ? []
    : words.flatMap(word => /^[\w-]+/.exec(word) ?? []);
  return [...options, ...verbs.filter(word => !word.startsWith('-')).slice(0, 1)].filter(word => word !== '--');
}
