import { describe, expect, test } from 'vitest';
import { verbDefinitions } from '../../../src/commands/verbs.ts';
import { node } from '../support/node.ts';

describe('muster completion', () => {
  test.each(['bash', 'zsh', 'fish'])('prints the script of %s, with each verb', async shell => {
    const { code, out, err } = await node().run('completion', shell);
    expect([code, err]).toEqual([0, '']);
    for (const { name } of verbDefinitions) expect(out).toContain(name);
  });

  test('lists the shells if the shell is missing or unknown', async () => {
    const none = await node().run('completion');
    expect([none.code, none.out]).toEqual([2, '']);
    expect(none.err).toBe('muster: no-shell: muster completion needs the name of a shell: bash, zsh or fish\n');
    const { code, err } = await node().run('completion', 'fihs');
    expect([code, err]).toEqual([2, expect.stringContaining('(did you mean fish?)')]);
  });
});

describe('the names for a shell', () => {
  const file = `version: 1
prerequisites: { nas: { path: /nas }, ring0: { address: 10.77.0.11 } }
services: [corosync, pacemaker, { unit: 'foo\\x2dbar', ready: { path: /x } }]
`;

  test('are those of the prerequisites, the implicit one too, in the order of the file', async () => {
    const { code, out, err } = await node({ file }).run('completion', '--names', 'prerequisites');
    expect([code, out, err]).toEqual([0, 'nas\nring0\ncorosync-config\n', '']);
  });

  test('are those of the services as one types them', async () => {
    const { out } = await node({ file }).run('completion', '--names', 'services');
    expect(out).toBe('corosync\npacemaker\nfoo\\x2dbar\n');
  });

  test.each<[string, string | undefined]>([
    ['is missing', undefined],
    ['is no YAML', '\u0000{['],
    ['has a mistake', 'version: 1\nprerequisites: { nas: { pth: /x } }\n'],
    ['has names that are none', 'version: 1\nprerequisites: { "$(reboot)": { path: /x } }\n'],
  ])('are empty, without an error, if the file %s', async (_, text) => {
    expect(await node({ file: text }).run('completion', '--names', 'prerequisites')).toEqual({
      code: 0,
      out: '',
      err: '',
    });
  });

  test('are the boots of which a run is kept, and all to compare with', async () => {
    const testNode = node({ file });
    await testNode.run('up', '--dry-run');
    expect((await testNode.run('completion', '--names', 'comparisons')).out).toBe('all\n');
    testNode.world.host.files.put('/nas');
    await testNode.run('up', '--without', 'nas');
    expect((await testNode.run('completion', '--names', 'boots')).out).toBe('0\n');
    expect((await testNode.run('completion', '--names', 'comparisons')).out).toBe('all\n0\n');
  });

  test('are empty if reading the file hangs', async () => {
    const testNode = node({ file });
    const never = new Promise<never>(() => undefined);
    Object.assign(testNode.world.host.files, { read: () => never });
    const asked = await testNode.run('completion', '--names', 'prerequisites');
    expect(asked).toEqual({ code: 0, out: '', err: '' });
    expect(testNode.world.host.clock.now()).toBeLessThanOrEqual(2000);
  });
});
