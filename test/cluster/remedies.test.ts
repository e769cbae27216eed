import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  adaptCommandsToNode,
  addCrmshAlternatives,
  buildEnableClusterCommand,
  hasOnlyCrmsh,
} from '../../src/cluster/remedies.ts';
import { listMessageCodeGroups } from '../../src/commands/explain.ts';
import { createCondition } from '../../src/prerequisites/spec.ts';
import { textsOfSources } from '../docs/support/texts.ts';
import type { Explanation } from '../prerequisites/support/explain.ts';
import { createWorld, polling } from '../prerequisites/support/world.ts';
import { onlyCrmsh } from '../support/only-crmsh.ts';

const withPrograms = (...programs: readonly string[]) => ({
  type: (path: string) => Promise.resolve(programs.includes(path) ? ('file' as const) : undefined),
  read: () => Promise.resolve('abc\n'),
});
const crmsh = withPrograms('/usr/sbin/crm');
const ofPcs =
  /\bpcs (?:-|(?:cluster|config|constraint|host|node|pcsd|property|qdevice|quorum|resource|status|stonith)\b)/;
const ofCrmsh = /\bcrm (?:-|(?:cluster|configure|corosync|maintenance|node|resource|status)\b)/;
/** Said only where pcs is. */
const pcsAlone = /pcs (?:host auth|pcsd certkey|cluster (?:corosync|reload|sync))/g;

describe('the tool that a text names', () => {
  test.each([
    ['pcs', ['/usr/sbin/pcs'], 'end it: pcs node unstandby n1'],
    ['crmsh', ['/usr/sbin/crm'], 'end it: crm node online n1'],
    ['both', ['/usr/sbin/crm', '/usr/sbin/pcs'], 'end it: pcs node unstandby n1'],
    ['neither', [], 'end it: pcs node unstandby n1'],
  ])('on a node with %s', async (_, programs, text) => {
    expect(await adaptCommandsToNode('end it: pcs node unstandby n1', withPrograms(...programs))).toBe(text);
  });

  test('is pcs if the disk cannot be read', async () => {
    expect(await hasOnlyCrmsh({ type: () => Promise.reject(new Error('EIO')) })).toBe(false);
  });

  test.each([
    ['Run `pcs cluster setup`.', 'Run `pcs cluster setup` or `crm cluster init`.'],
    [
      'for a new one: pcs cluster setup NAME NODE NODE',
      'for a new one: pcs cluster setup NAME NODE NODE; or with crmsh: crm cluster init',
    ],
  ])('in an explanation is either: %s', (text, both) => expect(addCrmshAlternatives(text)).toBe(both));
});

describe('no text of the product', () => {
  const texts = textsOfSources();

  test('names a command of pcs for which none of crmsh is known', async () => {
    const told = await Promise.all(
      texts.map(async ({ place, text }) => ({
        place,
        text: await adaptCommandsToNode(text.replaceAll(pcsAlone, ''), crmsh),
      })),
    );
    expect(told.filter(({ text }) => ofPcs.test(text))).toEqual([]);
  });

  test('names a command of crmsh by itself', () => {
    expect(
      texts.filter(({ place, text }) => ofCrmsh.test(text) && !place.startsWith('src/cluster/remedies.ts')),
    ).toEqual([]);
  });

  test('explains a code for users of pcs alone', () => {
    const entries = listMessageCodeGroups().flatMap(group => group.entries);
    const named = entries.filter(({ cause, remedy }) => ofPcs.test(`${cause} ${remedy}`.replaceAll(pcsAlone, '')));
    expect(named.length).toBeGreaterThan(5);
    expect(named.filter(({ remedy }) => !/\bor (?:with crmsh: |`)?(?:crm|stonith_admin) /.test(remedy))).toEqual([]);
  });
});

test('no hint of a prerequisite names pcs where only crmsh is', async () => {
  const folder = `${import.meta.dirname}/../prerequisites/explanations`;
  const modules = await Promise.all(
    readdirSync(folder).map(async name => (await import(`${folder}/${name}`)) as Record<string, unknown>),
  );
  const rows = modules.flatMap(module => Object.values(module).filter(Array.isArray).flat()) as Explanation[];
  const ofBoth = rows.filter(({ hint = '' }) => ofPcs.test(hint));
  expect(ofBoth.length).toBeGreaterThan(2);
  for (const { spec, world: arrange } of ofBoth) {
    const world = createWorld();
    arrange(world);
    onlyCrmsh(world.files);
    const { hint } = await world.clock.run(createCondition(spec, polling, world).check(new AbortController().signal));
    expect(hint).toMatch(ofCrmsh);
    expect(hint).not.toMatch(ofPcs);
  }
});

test.each([
  [['/var/log/messages'], 'why: journalctl --list-boots; journalctl -b -1 -e; then'],
  [['/run/log/journal/abc/system.journal'], 'why: ls -lt /var/log; then'],
  [
    ['/run/log/journal/abc/system.journal', '/var/log/messages', '/var/log/cluster/corosync.log'],
    'why: less +G /var/log/messages /var/log/cluster/corosync.log; then',
  ],
])('a node with %j gets %s', async (paths, advice) => {
  const text = 'why: journalctl --list-boots; journalctl -b -1 -e; then';
  expect(await adaptCommandsToNode(text, withPrograms(...paths))).toBe(advice);
});

test.each([
  [['corosync.service', 'pacemaker.service'], 'crm cluster enable'],
  [['pacemaker_remote.service', 'pcsd.service'], 'systemctl enable pacemaker_remote.service'],
  [['corosync.service'], 'systemctl enable corosync.service'],
])('a node with crmsh and the services %j is enabled by %s', async (units, command) => {
  const advice = buildEnableClusterCommand(units.map(unit => ({ unit })));
  expect(await adaptCommandsToNode(advice, withPrograms('/usr/sbin/crm'))).toBe(command);
});
