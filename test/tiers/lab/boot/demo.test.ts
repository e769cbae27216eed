/** `npm run demo` as on a new machine: in a checkout without dist/, and with a cache that has only what the demo asks for. */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import { run, runChecked } from '../../../harnesses/lab/run.ts';

const project = join(import.meta.dirname, '../../../..');

test.runIf(isFull)('the demo builds the one tree that it boots and names, and its node becomes READY', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-demo-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [checkout, cache, programs] = [join(folder, 'checkout'), join(folder, 'cache'), join(folder, 'bin')];
  await copySource(checkout);
  await lendTrees(programs);

  const environment = [`MUSTER_LAB_CACHE=${cache}`, `PATH=${programs}:${process.env['PATH'] ?? ''}`];
  const demo = ['env', `--chdir=${checkout}`, ...environment, 'npm', 'run', 'demo'];
  const { exitCode, stdout, stderr } = await run(demo, { timeout: 280_000 });

  expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
  const trees = (await readdir(cache)).filter(name => !name.startsWith('.'));
  expect(trees).toHaveLength(1);
  const release = await readFile(join(cache, trees[0] ?? '', 'usr/lib/os-release'), 'utf8');
  expect(release).toContain(`PRETTY_NAME="${/^== A node with (.+?),/m.exec(stdout)?.[1] ?? ''}"`);
  expect(section(stdout, 'muster install')).toMatch(/^After a reboot this node starts$/m);
  expect(section(stdout, 'The node reboots')).toMatch(
    /^mystore: met after [^]*^corosync.service: attempt 1 ended [^]*^ready after /m,
  );
  expect(stdout).not.toMatch(/cannot tell|to do:/);
  // journald files this hint under muster.service only if it reads the entry before logger has exited.
  expect(stdout).not.toMatch(/see: muster status[^]*see: muster status/);
  expect(section(stdout, 'muster report')).toMatch(/^READY after /m);
  expect(section(stdout, 'pcs status')).toMatch(/Online: \[ n1 \]/);
});

test('without CAP_SYS_ADMIN, the demo simulates the same start and says why', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-demo-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const checkout = join(folder, 'checkout');
  await copySource(checkout);

  const limited = ['setpriv', '--bounding-set=-sys_admin', '--inh-caps=-sys_admin'];
  const stdout = await runChecked([...limited, 'env', `--chdir=${checkout}`, 'npm', 'run', 'demo']);
  expect(stdout).toMatch(/^mystore: met after 8s[^]*^corosync.service: attempt 1 ended [^]*READY after /m);
  expect(section(stdout, 'This start was simulated')).toContain('CAP_SYS_ADMIN');
});

/** The demo builds a dist/ of its own there, so it can neither use nor disturb the one of the other tests. */
async function copySource(checkout: string): Promise<void> {
  await copyFolder(project, checkout, name => !['.git', '.vitest', 'coverage', 'dist', 'node_modules'].includes(name));
  // The checks and the unit tests run meanwhile, and the files in their caches come and go.
  const isCache = (name: string): boolean => /^\.(cache|vite)/.test(name);
  await copyFolder(join(project, 'node_modules'), join(checkout, 'node_modules'), name => !isCache(name));
}

async function copyFolder(from: string, to: string, isWanted: (name: string) => boolean): Promise<void> {
  const names = (await readdir(from)).filter(isWanted);
  await mkdir(to);
  // The times of the files tell scripts/setup that node_modules is current.
  await runChecked(['env', `--chdir=${from}`, 'cp', '--archive', '--reflink=auto', ...names, to]);
}

/** Puts an mmdebstrap into `programs` that answers with a link to the lab's tree of that release, because a build takes minutes. */
async function lendTrees(programs: string): Promise<void> {
  const script = `#!/bin/bash
set -eu
while [[ $1 == --* ]]; do shift; done
tree=$(MUSTER_LAB_CACHE='${process.env['MUSTER_LAB_CACHE'] ?? ''}' '${project}/test/harnesses/lab/tree.sh' path "$1")
[ -d "$tree" ] || { echo "the demo asks for $1, which the lab has not built" >&2 && exit 1; }
rmdir "$2"
ln -s "$tree" "$2"
`;
  await mkdir(programs);
  await writeFile(join(programs, 'mmdebstrap'), script, { mode: 0o755 });
}

function section(output: string, title: string): string | undefined {
  return output.split(/^== /m).find(part => part.startsWith(title));
}
