import { expect, test } from 'vitest';
import { generateRandomScenario, generateSimplerScenarios } from '../../../src/commands/rehearse/explore.ts';
import { formatScenarioYaml, parseScenario } from '../../../src/commands/rehearse/scenario-file.ts';
import { createSeededRandom } from '../../../src/commands/rehearse/virtual-node.ts';
import { parseConfig } from '../../../src/config/parse/parse-config.ts';

const text = 'version: 1\nprerequisites:\n  data: { mount: /srv/data }\n  ring0: { address: 10.77.0.11 }\n';
const { config } = parseConfig([{ file: 'muster.yaml', text }]);
if (!config) throw new Error('the file of this test is not valid');

test('a random scenario has no time above the limit of a scenario file', () => {
  const week = parseConfig([
    {
      file: 'muster.yaml',
      text: `${text}deadline: 168h\nservices: [{ unit: corosync, readyTimeout: 168h }, pacemaker]\n`,
    },
  ]).config;
  if (!week) throw new Error('the file of this test is not valid');
  const random = createSeededRandom(2);
  for (let count = 0; count < 2000; count += 1) {
    const written = formatScenarioYaml(generateRandomScenario(week, random));
    expect(parseScenario({ file: 's.yaml', text: written }, week).diagnostics).toBeUndefined();
  }
});

test('shrinking a scenario terminates', () => {
  const random = createSeededRandom(3);
  for (let count = 0; count < 100; count += 1) {
    let scenario = generateRandomScenario(config, random);
    let steps = 0;
    // Whatever is simpler is taken: the longest way down.
    for (;;) {
      const [simpler] = [...generateSimplerScenarios(scenario)].slice(-1);
      if (simpler === undefined) break;
      scenario = simpler;
      steps += 1;
      expect(steps).toBeLessThan(1000);
    }
  }
});
