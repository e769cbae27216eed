import { expect, test } from 'vitest';
import { readConfig } from '../../src/config/read-config.ts';
import { randomScenario, simplerScenarios } from '../../src/rehearsal/explore.ts';
import { seededRandom } from '../../src/rehearsal/virtual-node.ts';
import { readScenario, writeScenario } from '../../src/rehearsal/scenario-file.ts';

const text = 'version: 1\nprerequisites:\n  data: { mount: /srv/data }\n  ring0: { address: 10.77.0.11 }\n';
const { config } = readConfig([{ file: 'muster.yaml', text }]);
if (!config) throw new Error('the file of this test is not valid');

test('a random scenario has no time above the limit of a scenario file', () => {
  const week = readConfig([
    {
      file: 'muster.yaml',
      text: `${text}deadline: 168h\nservices: [{ unit: corosync, readyTimeout: 168h }, pacemaker]\n`,
    },
  ]).config;
  if (!week) throw new Error('the file of this test is not valid');
  const random = seededRandom(2);
  for (let count = 0; count < 2000; count += 1) {
    const written = writeScenario(randomScenario(week, random));
    expect(readScenario({ file: 's.yaml', text: written }, week).diagnostics).toBeUndefined();
  }
});

test('shrinking a scenario terminates', () => {
  const random = seededRandom(3);
  for (let count = 0; count < 100; count += 1) {
    let scenario = randomScenario(config, random);
    let steps = 0;
    // Whatever is simpler is taken: the longest way down.
    for (;;) {
      const [simpler] = [...simplerScenarios(scenario)].slice(-1);
      if (simpler === undefined) break;
      scenario = simpler;
      steps += 1;
      expect(steps).toBeLessThan(1000);
    }
  }
});
