/** What other users cannot read in the file, they cannot read in any output or record either. */
import { describe, expect, test } from 'vitest';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { mutant } from '../../../config/fuzz/mutate.ts';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import { memoryTree } from '../../install/support/memory-tree.ts';
import { configFile, node, type NodeOptions } from '../../support/node.ts';

const dropIn = '/etc/muster/muster.d/10-db.yaml';
const fileWith = (entries: string) => `version: 1\ndeadline: 5s\nprerequisites:\n  ${entries}\n`;
const waiting = fileWith('late: { path: /srv/late }');
/** Every secret has this in it, so a part of one is found too. */
const mark = /zqx|73737/i;
const terminal = { outIsTerminal: true, errIsTerminal: true };

/** A node that collects all that it prints, tells systemd, shows on the console and keeps for everybody. */
function watchedNode(console: NodeOptions['console'] = { errIsJournal: true }) {
  const told: string[] = [];
  let trigger: 'boot' | 'manual' = 'manual';
  let hangUp: (() => void) | undefined;
  const testNode = node({
    file: waiting,
    tree: memoryTree(),
    console,
    system: {
      identity: () => ({ host: 'n1', bootId: 'b', trigger, pid: 401, version: '0.1.0' }),
      writeToSystemConsole: line => Promise.resolve(void told.push(line)),
      notify: lines => Promise.resolve(void told.push(...lines)),
      stopOnSignals: (_, onHangup) => (hangUp = onHangup),
    },
  });
  const put = (text: string, path = configFile, mode = 0o600) => testNode.world.host.files.put(path, { text, mode });
  const run = async (command: string, by: typeof trigger = 'manual', meanwhile?: () => Promise<void>) => {
    trigger = by;
    const running = await testNode.begin(...command.split(' '));
    await meanwhile?.();
    const ended = await running.end();
    told.push(ended.out, ended.err, ...testNode.stores.names().map(name => testNode.stores.text(name) ?? ''));
    return ended;
  };
  const reload = (change: () => void) =>
    run('up', 'boot', async () => {
      await testNode.world.host.clock.advance(1000);
      change();
      hangUp?.();
    });
  return { testNode, put, run, reload, everything: () => told.join('\n') };
}

const readers = [
  ...['status', 'status --check', 'status --format json', 'status --format prometheus', 'report -v'],
  ...['json', 'html', 'svg', 'junit', 'prometheus'].map(format => `report --format ${format}`),
];
const refusers = ['up', 'check', 'plan', 'plan --fix', 'install', 'install --migrate', 'release', 'rehearse'];

/** Takes an invalid file through every way that reads it. Returns all that others could see. */
async function everyWayWith(text: string, path: string): Promise<string> {
  const first = watchedNode();
  first.put(text, path);
  expect((await first.run('up', 'boot')).code).toBe(78);
  await first.run('status --check');

  const { put, run, reload, everything } = watchedNode();
  expect((await reload(() => put(text, path))).err).toContain('does not apply to this run');
  for (const command of readers) await run(command);
  expect((await run('up', 'boot')).err).toContain('last-valid-used');
  for (const command of readers) expect((await run(command)).out, command).not.toBe('');
  for (const command of refusers) expect((await run(command)).code, command).toBe(78);
  expect((await run('down')).err).toContain('usual-services');
  return `${first.everything()}\n${everything()}`;
}

/** Mistakes next to a secret that muster recognises. */
const typos = [
  'a: { command: "mysqladmin -uroot -pZQXzqx ping" }',
  'a: { command: [ipmitool, -P, ZQXzqx], every: 5M }',
  'a:\n    command:\n      - ipmitool\n      - -H\n      - bmc\n      - -P\n      - 7373737373',
  'a: { http: "admin:ZQXzqx@127.0.0.1:8099/" }',
  'a: { tcp: "admin:ZQXzqx@127.0.0.1:8099" }',
  'a: { http: "http://admin:ZQX/zq#zqx@127.0.0.1:8099/" }',
  'a: { http: "http://127.0.0.1/", headers: ["X-Auth: ZQXzqx"] }',
  'a: mysqladmin -pZQXzqx ping',
].map(fileWith);
/** Valid, with secrets that no pattern knows. */
const valid = [
  'a: { command: [mytool, ZQXzqx], contains: ZQXzqx }',
  'a: { command: [/opt/mytool -k ZQXzqx] }',
  'a: { command: [KEY=ZQXzqx, mytool] }',
  'a: { any: [{ command: [sh, -c, "mytool ZQXzqx"] }, { path: /srv/key, contains: ZQXzqx }] }',
  'a: { http: "http://nas/hook/ZQXzqx", headers: { Key: ZQXzqx }, contains: ZQXzqx }',
].map(fileWith);
const otherTypos = ['a: { command: [mytool], ZQXzqx }', 'a: { command: [mytool, *ZQXzqx] }', 'a: !ZQXzqx x'];

describe('an invalid file that others cannot read', () => {
  const originals = [...typos, ...valid, ...otherTypos.map(fileWith)];

  test.each([...typos, ...otherTypos.map(fileWith)])('is not quoted: %j', async text => {
    expect(await everyWayWith(text, configFile)).not.toMatch(mark);
  });

  test.each(isFull ? [0, 1, 2, 3, 4, 5] : [0])('is not quoted after random changes, part %i', async part => {
    let tried = 0;
    for (let seed = part * 1000; tried < 15; seed++) {
      const text = mutant(seed, originals);
      const path = seed % 2 === 0 ? configFile : dropIn;
      const sources = [...(path === dropIn ? [{ file: configFile, text: waiting }] : []), { file: path, text }];
      if (!mark.test(text) || parseConfig(sources).config) continue;
      tried += 1;
      expect(await everyWayWith(text, path), `seed ${seed}`).not.toMatch(mark);
    }
  });

  test('is reported with position and code, and with the command that shows more', async () => {
    const { put, run, everything } = watchedNode();
    put(fileWith('a: { command: "mytool ZQXzqx" }'));
    const problem = `${configFile}:4:17: bad-value: a value is not allowed here`;
    expect((await run('up', 'boot')).err).toContain(
      `<3>${problem}\n<3>   = write this entry as \`NAME: { command: […, …] }\`\n<3>other users cannot read ${configFile}, so no text is quoted; to see it, run on a terminal: muster check\n`,
    );
    expect(everything()).toContain(`STATUS=file-invalid: the file has 1 problem: ${problem}; to do: muster check`);
  });

  test('is not quoted by a problem of a public file', async () => {
    const { put, run } = watchedNode(terminal);
    put(fileWith('a: { path: /a, after: [abcdefzq] }'), configFile, 0o644);
    put('prerequisites: { abcdefzqx: { path: /b } }', dropIn);
    expect((await run('check')).err).toMatch(mark);
    expect((await run('up')).err).not.toMatch(mark);
  });

  test.each(typos)('is quoted by check on a terminal, without the secret: %j', async text => {
    const { put, run } = watchedNode(terminal);
    put(text);
    const { err } = await run('check');
    expect(err).toMatch(/^ \d+ \| /m);
    expect(err).not.toMatch(mark);
  });

  test.each([
    ['into a pipe', { errIsTerminal: true }, 'manual'],
    ['with stderr in a file', { outIsTerminal: true }, 'manual'],
    ['in a unit on the console', terminal, 'boot'],
  ] as const)('is not quoted by check %s', async (_, console, trigger) => {
    const { put, run } = watchedNode(console);
    put(fileWith('a: { command: "mytool ZQXzqx" }'));
    const { code, err } = await run('check', trigger);
    expect([code, mark.test(err)]).toEqual([78, false]);
  });
});

describe('a valid file that others cannot read', () => {
  test.each(valid)('leaves no secret anywhere, also as the last valid one: %j', async text => {
    const { testNode, put, run, everything } = watchedNode({});
    const { commands, network, files } = testNode.world.host;
    commands.answer(['mytool', 'ZQXzqx'], { exitCode: 0, stdout: 'got ZQXzq' });
    commands.answer(['sh', '-c', 'mytool ZQXzqx'], { exitCode: 1, stderr: 'key "ZQXzqx" refused' });
    network.setUrl('http://nas/hook/ZQXzqx', { status: 200, body: 'no' });
    files.put('/srv/key', { text: 'no' });
    put(text);
    for (const command of ['check', 'plan -v', 'plan --format json', 'plan --format dot', 'up -v'])
      expect((await run(command)).out, command).not.toBe('');
    for (const command of readers) await run(command);
    put('not valid', configFile, 0o644);
    expect((await run('up', 'boot')).err).toContain('last-valid-used');
    for (const command of readers) await run(command);
    expect(everything()).not.toMatch(mark);
  });

  test('is checked with its real values', async () => {
    const { testNode, put, run } = watchedNode();
    const { commands, network, files } = testNode.world.host;
    commands.answer(['mytool', 'ZQXzqx'], { exitCode: 0, stdout: 'ZQXzqx' });
    network.setUrl('http://nas/hook/ZQXzqx', { status: 200, body: 'ZQXzqx' });
    files.put('/srv/key', { text: 'ZQXzqx' });
    const parts = ['command: [mytool, ZQXzqx]', 'http: "http://nas/hook/ZQXzqx"', 'path: /srv/key'];
    put(fileWith(parts.map((part, index) => `p${index}: { ${part}, contains: ZQXzqx }`).join('\n  ')));
    expect((await run('check')).code).toBe(0);
  });

  test('still has the program, its exit status and its complaint in reports', async () => {
    const { testNode, put, run } = watchedNode(terminal);
    testNode.world.host.commands.answer(['mytool', 'ZQXzqx'], { exitCode: 3, stderr: 'key ZQXzqx refused' });
    put(fileWith('a: { command: [mytool, ZQXzqx] }'));
    expect((await run('up --format json')).out).toContain('mytool … exited with 3: key *** refused');
    expect((await run('check')).out).toContain('mytool ZQXzqx exited with 3');
  });
});
