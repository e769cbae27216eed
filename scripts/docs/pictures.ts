/**
 * Draws the pictures of the documentation anew, from rehearsals: node scripts/docs/pictures.ts. A test holds them to the program; with
 * `--check` nothing is written, and the exit status says whether they are as they would be.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { argv, exit, stdout } from 'node:process';
import { parseScenario } from '../../src/commands/rehearse/scenario-file.ts';
import { simulateRun } from '../../src/commands/rehearse/simulate-run.ts';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import { renderSvgReport } from '../../src/report/pictures/svg.ts';
import { createFakePorts } from '../../test/harnesses/simulation/fake-ports.ts';

const file = `version: 1
implicit: false
prerequisites:
  ring0: { address: 10.77.0.11 }
  san:   { tcp: "10.9.0.1:3260", after: [ring0], stable: 5s, description: the storage array }
  data:  { mount: /srv/data, after: [san] }
  clock: { clock: synchronised, timeout: 40s, required: false }
  dns:   { resolve: nas.example.com, timeout: 2min }
`;

const scenarios = {
  timeline: `scenario: 1
prerequisites:
  ring0: [{ met: 4s }, { lost: 21s }, { met: 27s }]
  san: 48s
  data: 59s
  clock: 12s
  dns: 8s
services:
  pacemaker: { ready: 21s }
`,
};

const config = parseConfig([{ file: 'muster.yaml', text: file }]).config;
if (!config) throw new Error('the file is not valid');
let stale = 0;
for (const [name, text] of Object.entries(scenarios)) {
  const { scenario } = parseScenario({ file: `${name}.yaml`, text }, config);
  if (!scenario) throw new Error(`the scenario of ${name} is not valid`);
  const { report } = await simulateRun(config, scenario, {
    // The pictures show the reasons of real kinds.
    createFakes: createFakePorts,
    ...{ host: 'n1', version: '0.1.0', startedAt: new Date('2026-03-01T02:12:09Z') },
  });
  const path = new URL(`../../docs/${name}.svg`, import.meta.url);
  const drawn = renderSvgReport(report);
  if (drawn === (await readFile(path, 'utf8').catch(() => ''))) continue;
  stale += 1;
  stdout.write(`${name}.svg ${argv.includes('--check') ? 'is not as it would be drawn' : 'drawn'}\n`);
  if (!argv.includes('--check')) await writeFile(path, drawn);
}
exit(argv.includes('--check') && stale > 0 ? 1 : 0);
