import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { generateRandomScenario } from '../../../src/commands/rehearse/explore.ts';
import { formatScenarioYaml, parseScenario } from '../../../src/commands/rehearse/scenario-file.ts';
import { faultFreeScenario } from '../../../src/commands/rehearse/scenario.ts';
import { createSeededRandom } from '../../../src/commands/rehearse/virtual-node.ts';
import { buildScenarioJsonSchema } from '../../../src/commands/schema/json-schema.ts';
import { formatConfigDiagnostics } from '../../../src/config/errors/format-diagnostics.ts';
import { parseConfig } from '../../../src/config/parse/parse-config.ts';
import { compileSchema } from '../../support/json-schema.ts';

const text = 'version: 1\nprerequisites:\n  data: { mount: /srv/data }\n  ring0: { address: 10.77.0.11 }\n';
const { config } = parseConfig([{ file: 'muster.yaml', text }]);
if (!config) throw new Error('the file of this test is not valid');

function problemsOf(scenario: string): string {
  const source = { file: 's.yaml', text: scenario };
  const { diagnostics = [] } = parseScenario(source, config as NonNullable<typeof config>);
  return formatConfigDiagnostics(diagnostics, [source]);
}

const isScenario = compileSchema(buildScenarioJsonSchema());

test('an empty scenario has no faults', () => {
  expect(parseScenario({ file: 's.yaml', text: 'scenario: 1\n' }, config).scenario).toEqual(faultFreeScenario);
});

test.each([
  [
    'prerequisites: { dta: 30s }',
    /^s\.yaml:2:18: unknown-prerequisite: the prerequisites file has no prerequisite `dta`(.|\n)*did you mean `data`\?/,
  ],
  ['services: { corosinc: { fails: 1 } }', /has no service `corosinc`(.|\n)*did you mean `corosync`\?/],
  ['prerequisites: { data: 30 }', /`data`: must be a time such as `30s`, `never`, or a list such as/],
  ['prerequisites: { data: [{ met: 5s }, { met: 9s }] }', /it is met twice in a row/],
  ['prerequisites: { data: [{ met: 5s }, { lost: 4s }] }', /each time must be later/],
  ['prerequisites: { data: [{ fails: 5s }] }', /only a `unit` that must run can fail/],
  ['services: { corosync: { fails: often } }', /`fails`: must be a number of starts, or `always`/],
  ['bus: { lost: 5s, back: 5s }', /`back`: must be later than `lost`/],
  ['shutdwon: 5s', /unknown key `shutdwon`(.|\n)*did you mean `shutdown`\?/],
  ['prerequisites: [data]', /`prerequisites`: must be a mapping, not a list/],
  ['services:', /`services`: must be a mapping, not nothing/],
  [
    'services: { pcsd: {}, pcsd.service: {} }',
    /^s\.yaml:2:23: duplicate-service: `pcsd\.service` is already listed as `pcsd`/,
  ],
  ['seed: -99999999999999999999', /`seed`: must be a larger number/],
  ['cluster: { quorate: maybe }', /`quorate`: must be `true` or `false`/],
])('a mistake is reported with its position: %s', (line, message) => {
  expect(problemsOf(`scenario: 1\n${line}\n`)).toMatch(message);
});

test('a file that is no scenario gets a hint for its first line', () => {
  expect(problemsOf('')).toMatch(/begin with the line `scenario: 1`/);
  expect(problemsOf('- a\n')).toMatch(/must be a mapping of keys to values/);
});

test('a scenario that was written reads as the same scenario', () => {
  const random = createSeededRandom(7);
  const exact = (scenario: typeof faultFreeScenario) => ({
    ...scenario,
    prerequisites: [...scenario.prerequisites],
    services: [...scenario.services],
  });
  for (let count = 0; count < 500; count += 1) {
    const scenario = generateRandomScenario(config, random);
    const written = formatScenarioYaml(scenario);
    const { scenario: again, diagnostics } = parseScenario({ file: 's.yaml', text: written }, config);
    expect(diagnostics).toBeUndefined();
    expect(again && exact(again)).toEqual(exact(scenario));
    expect(isScenario(parse(written))).toBe(true);
  }
});

test.each([
  'scenario: 2',
  'prerequisites: [data]',
  'prerequisites: { data: 30 }',
  'prerequisites: { data: [] }',
  'prerequisites: { data: [{ met: 1s, lost: 2s }] }',
  'services: { corosync: { fails: often } }',
  'services: { corosync: { dies: never } }',
  'cluster: { quorate: 1 }',
  'bus: { lost: 5s }',
  'seed: -1',
  'shutdwon: 5s',
])('the schema refuses what muster refuses: %s', line => {
  expect(isScenario({ scenario: 1, ...(parse(line) as object) })).toBe(false);
  expect(problemsOf(line.startsWith('scenario') ? line : `scenario: 1\n${line}\n`)).not.toBe('');
});
