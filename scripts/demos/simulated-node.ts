/** Plays the demo on the simulated node of `muster rehearse`. The argument says why no real node can run. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { config, lateSeconds, printTitle, story } from './story.ts';

const [obstacle = ''] = process.argv.slice(2);
const delays = ['mystore.service', 'tcp-127.0.0.1-7000'].flatMap(name => ['--delay', `${name}=${lateSeconds}s`]);
const folder = mkdtempSync(join(tmpdir(), 'muster-demo-'));
const file = join(folder, 'muster.yaml');
writeFileSync(file, config, { mode: 0o644 });

printTitle('A simulated node with corosync, pacemaker and pcsd: muster.yaml');
console.log(config.trimEnd());

printTitle(`${story}: muster rehearse`);
const argv = ['dist/muster.mjs', 'rehearse', '--config', file, '--plain', ...delays, '--fail', 'corosync:1'];
const { status } = spawnSync(process.execPath, argv, { stdio: ['ignore', process.stdout, process.stdout] });
rmSync(folder, { recursive: true });

printTitle('This start was simulated');
console.log('muster itself ran, but against a simulated systemd and in virtual time.');
console.log(`No real node can run here: ${obstacle}.`);
console.log('To see one, run `npm run demo` as root on Debian or Ubuntu, such as in a virtual machine.');
process.exitCode = status ?? 1;
