/** `npm install -g` gives a muster that installs itself and boots its node. */
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { root } from '../../../../scripts/packages/description.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { runChecked } from '../../../harnesses/lab/run.ts';
import { awaitBootRun, readReport } from '../../lab/support/site.ts';

const timeout = 600_000;
let scratch: string;

const shell = (script: string): Promise<string> =>
  runChecked(['sh', '-ec', `cd "$0"; ${script}`, scratch, root], { timeout });

beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'muster-npm-'));
  await mkdir(join(scratch, 'source'));
  await shell(`(cd "$1" && git ls-files -z | xargs -0 cp --parents -t "$0/source")
    cd source; git init --quiet; git add .; git -c user.name=test -c user.email=test@example.com commit --quiet -m source`);
});
afterAll(() => rm(scratch, { recursive: true }));

test.for([
  ['tarball', '(cd source && npm pack --pack-destination ..)', './muster-*.tgz'],
  ['git', 'true', '"git+file://$0/source"'],
])('from a %s source', { timeout }, async ([prefix = '', prepare = '', source = '']) => {
  await shell(`${prepare}; npm install --global --no-audit --no-fund --prefix "$0/${prefix}" ${source}`);
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await node.boot();
  await node.waitForBoot();
  // npm's links then replace the man pages of an earlier installation.
  if (prefix === 'git') expect(await node.installMuster()).toMatchObject({ exitCode: 0 });
  // A node has no network, and npm's links are relative.
  await runChecked(['cp', '--archive', `${scratch}/${prefix}/.`, await node.path('/usr/local')]);
  await node.execChecked(['cp', '/opt/muster-src/bin/node', '/usr/local/bin']);

  await node.execChecked(['/usr/local/bin/muster', 'install']);
  await node.poweroff();
  await node.boot();
  expect(await awaitBootRun(node)).toBe('active');
  expect((await readReport(node)).outcome).toBe('ready');

  await node.execChecked(['muster', 'uninstall']);
  expect(await node.execChecked(['cat', '/usr/local/share/man/man8/muster.8'])).toContain('MUSTER');
});
