import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { findPrerequisiteProblems, runUnprivilegedChecks } from '../../../src/advice/checks/run.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { stubSupportedVersions } from '../../support/supported-versions.ts';
import type { Case } from '../support/case.ts';
import { combinationCases } from '../support/combination-cases.ts';
import { withFacts } from '../support/facts.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { cases, safe, store } from '../support/finding-cases.ts';
import { config, files, node, programs } from '../support/node.ts';
import { peerCases } from '../support/peer-cases.ts';
import { rareCases } from '../support/rare-cases.ts';
import { findings } from '../support/start-findings.ts';

const clock = createVirtualClock();
const tools = { clock, commands: createVirtualCommands(clock), signal: new AbortController().signal };

const runCase = async ({ file = '', units = {}, files: changes = {}, commands = {} }: Omit<Case, 'when' | 'found'>) => {
  const systemd = fakeSystemd(node(units));
  const scripted = createVirtualCommands(createVirtualClock());
  stubSupportedVersions(scripted);
  scripted.answer(['systemctl', 'list-sockets', '--no-legend', '--full'], {});
  for (const [argv, answer] of Object.entries(commands)) scripted.answer(argv.split(' '), answer);
  const ports = { systemd, files: files({ ...programs, ...changes }), commands: scripted };
  const found = await runUnprivilegedChecks(createNodeFacts(config(file), ports), { ...tools, commands: scripted });
  return { found, systemd, commands: scripted };
};

test.each([...cases, ...combinationCases, ...rareCases])('$when', async ({ found: expected, ...testCase }) => {
  const { found } = await runCase(testCase);
  const lines = found.map(({ code, severity, message }) => `${code} ${severity}: ${message}`);
  expect(withFacts(lines, expected)).toEqual(expected);
});

/** The codes in the folders of the file and node checks. Those of units that are down are in src/system/systemd/down-reasons.ts. */
function codesOfChecks(): string[] {
  const members = [
    new URL('../../../src/advice/file/units.ts', import.meta.url),
    new URL('../../../src/advice/node/fencing.ts', import.meta.url),
  ];
  const sources = members
    .flatMap(member => readdirSync(new URL('.', member), { recursive: true, withFileTypes: true }))
    .filter(entry => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(`${parentPath}/${name}`, 'utf8'));
  return sources.flatMap(source => [...source.matchAll(/\bcode: '([a-z-]+)'/g)].map(([, code = '']) => code));
}

test('every code has a case', () => {
  const seen = new Set(cases.flatMap(({ found }) => found.map(line => line.split(' ')[0])));
  const ofOwnTests = [
    'risky-guess',
    'file-ignored',
    'needed-by-daemon',
    'command-untrusted',
    'corosync-enabled',
    'on-demand',
    'listener-untested',
    'crash-loop',
    'crashes-in-a-row',
    'failed-units',
  ];
  expect(codesOfChecks().filter(code => !seen.has(code) && !ofOwnTests.includes(code))).toEqual([]);
});

test('each finding says what to do', async () => {
  for (const testCase of cases) for (const { remedy } of (await runCase(testCase)).found) expect(remedy).not.toBe('');
});

test('none names pcs where only crmsh is installed', async () => {
  const all = [...cases, ...combinationCases, ...rareCases];
  const found = await Promise.all(
    all.map(
      async testCase => (await runCase({ ...testCase, files: { ...testCase.files, '/usr/sbin/crm': '' } })).found,
    ),
  );
  const remedies = found.flat().map(({ remedy }) => remedy);
  expect(remedies.filter(remedy => /\bpcs /.test(remedy))).toEqual([]);
  expect(remedies).toContainEqual(expect.stringContaining('crm cluster init qdevice'));
});

test('without systemd there is one note and no exception', async () => {
  const gone = () => Promise.reject(new Error('cannot connect to /run/dbus/system_bus_socket'));
  const systemd = { unit: gone, settings: gone, order: gone, list: gone };
  const found = await findings(createNodeFacts(config(store), { systemd, files: files(programs) }));
  expect(found.map(({ code }) => code)).toEqual(['not-visible']);
  expect(found[0]?.message).toContain('deadlocks');
});

test('a run asks no other node', async () => {
  const asked = peerCases.find(({ commands }) => commands !== undefined);
  const ports = { systemd: fakeSystemd(node()), files: files({ ...programs, ...asked?.files }) };
  const found = await findings(createNodeFacts(config(''), ports));
  expect(found).toEqual([]);
});

test('each unit is asked for once, however many checks look at it, and their states all at once', async () => {
  const { systemd } = await runCase({ file: store, units: { 'store.service': safe } });
  expect(systemd.calls).toHaveLength(new Set(systemd.calls).size);
  // The prerequisites, and the targets on the way to them.
  expect(systemd.calls.filter(call => call.startsWith('list'))).toEqual(['list 1', 'list 3']);
});

test.each([
  ['in the stop order', ['resource-agents-deps.target']],
  ['outside of the stop order', []],
])('100 prerequisites that are up cost no more calls than 10: %s', async (_, before) => {
  const callsWith = async (count: number) => {
    const names = Array.from({ length: count }, (_, index) => `p${index}`);
    const unit = { activeState: 'active', wantedBy: ['multi-user.target'], before } as const;
    const { systemd } = await runCase({
      file: `prerequisites:\n${names.map(name => `  ${name}: { unit: ${name}.service }\n`).join('')}`,
      units: Object.fromEntries(names.map(name => [`${name}.service`, unit])),
    });
    return systemd.calls.length;
  };
  expect(await callsWith(100)).toBe(await callsWith(10));
});

test('a check of one prerequisite explains only why that one cannot be met', async () => {
  const file = 'prerequisites: { a: { unit: pcsd }, b: { unit: corosync }, c: { path: "/srv/*" } }';
  // The missing programs and the enabled daemon are findings too, but have nothing to do with a prerequisite.
  const units = node({
    'muster.service': { unitFileState: 'disabled' },
    'corosync.service': { unitFileState: 'enabled' },
  });
  const found = await findPrerequisiteProblems(
    ['a', 'c'],
    createNodeFacts(config(file), { systemd: fakeSystemd(units), files: files({}) }),
    tools,
  );
  expect(found).toMatchObject([
    { code: 'deadlock', prerequisite: 'a' },
    { code: 'not-a-pattern', prerequisite: 'c', severity: 'error' },
  ]);
});

test('a check of one prerequisite asks systemd nothing once it is cancelled', async () => {
  const systemd = fakeSystemd(node());
  await findPrerequisiteProblems(
    ['store'],
    createNodeFacts(config(store), { systemd, files: files({}) }, { signal: AbortSignal.abort() }),
    tools,
  );
  expect(systemd.calls).toEqual([]);
});
