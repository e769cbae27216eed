import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { exampleConfigText } from '../../../src/commands/install/embedded/texts.ts';
import { manualInstallPaths, packageInstallPaths, renderExampleConfig } from '../../../src/commands/install/layout.ts';
import { memoryTree } from '../install/support/memory-tree.ts';
import { configFile, node, type NodeOptions } from '../support/node.ts';

/** A node with a ring and a CIB, and what init writes there. */
function fresh(options: NodeOptions = { file: undefined }) {
  const tree = memoryTree(() => undefined);
  const testNode = node({ ...options, tree });
  const { files } = testNode.world.host;
  files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  files.put('/etc/corosync/corosync.conf', {
    text: 'nodelist {\n  node {\n    name: n1\n    ring0_addr: 10.77.0.11\n  }\n}\n',
  });
  return { testNode, tree };
}

describe('muster init', () => {
  test('writes a file, says on stderr what it took from where, and starts nothing', async () => {
    const { testNode, tree } = fresh();
    const { code, out, err } = await testNode.run('init');
    expect([code, out]).toEqual([0, '']);
    expect(err).toMatch(/^\/etc\/corosync\/corosync\.conf: nodes n1; muster reads the ring addresses there/);
    expect(err).toMatch(/\nwrote \/etc\/muster\/muster\.yaml; add .* then: muster plan\n/);
    expect(err).toMatch(/starts without it after 5min\n.*: muster init --force --require-storage\n$/);
    expect(tree.text(configFile)).toContain('from the configuration of n1');
    expect([testNode.requests(), testNode.connections.open]).toEqual([[], 0]);
  });

  test('--stdout prints the same and writes nothing, also beside a file and without root', async () => {
    const { testNode, tree } = fresh();
    await testNode.run('init');
    const beside = fresh({ system: { userId: 1000 } });
    const { code, out } = await beside.testNode.run('init', '--stdout');
    expect([code, out]).toEqual([0, tree.text(configFile)]);
    expect([...beside.tree.content.keys()]).toEqual([]);
  });

  test('replaces no file that is there, unless it is forced to', async () => {
    const { testNode, tree } = fresh({});
    const { code, out, err } = await testNode.run('init');
    expect([code, out, tree.content.size]).toEqual([2, '', 0]);
    expect(err).toBe(
      'muster: file-exists: /etc/muster/muster.yaml already exists and was not changed; to replace it: muster init --force; to compare first: muster init --stdout\n',
    );
    expect((await testNode.run('init', '--force', '--quiet')).code).toBe(0);
    expect(tree.text(configFile)).toContain('from the configuration of n1');
  });

  test('replaces the starter file of a package or of muster install, as long as nobody has touched it', async () => {
    const untouched = fresh({ file: exampleConfigText });
    const { code, err } = await untouched.testNode.run('init');
    expect([code, err]).toEqual([0, expect.stringContaining('wrote /etc/muster/muster.yaml')]);
    expect(untouched.tree.text(configFile)).toContain('from the configuration of n1');
    const touched = fresh({ file: `${exampleConfigText}# mine\n` });
    expect((await touched.testNode.run('init')).err).toContain('file-exists');
  });

  test.each([manualInstallPaths, packageInstallPaths])(
    'replaces the starter file that 0.2.0 has written with $command',
    async layout => {
      const earlier = readFileSync(new URL('../../interface/stored/0.2.0/starter.yaml', import.meta.url), 'utf8');
      expect((await fresh({ file: renderExampleConfig(earlier, layout) }).testNode.run('init')).code).toBe(0);
    },
  );

  test('--require-storage says so if it found nothing to require', async () => {
    const { code, err } = await fresh().testNode.run('init', '--require-storage');
    expect([code, err]).toEqual([0, expect.stringMatching(/--require-storage had no effect.*\n$/)]);
  });

  test('writes another file when that is named', async () => {
    const { testNode, tree } = fresh({});
    expect((await testNode.run('init', '-c', 'site.yaml')).code).toBe(0);
    expect([...tree.content.keys()]).toEqual(['/root/site.yaml']);
  });

  test('needs root to write, and suggests --stdout', async () => {
    const { testNode, tree } = fresh({ file: undefined, system: { userId: 1000 } });
    const { code, err } = await testNode.run('init');
    expect([code, tree.content.size]).toEqual([2, 0]);
    expect(err).toMatch(/run it as root, or only look with: muster init --stdout\n$/);
  });

  test('says that systemd does not answer, and writes what else it found', async () => {
    const { testNode, tree } = fresh();
    testNode.world.systemd.loseBus();
    const { code, err } = await testNode.run('init');
    expect(code).toBe(0);
    expect(err).toMatch(/\nthe unit files of systemd: cannot be read \(systemd cannot be reached/);
    expect(tree.text(configFile)).toContain('from the configuration of n1');
  });
});
