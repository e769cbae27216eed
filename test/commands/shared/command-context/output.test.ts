import { beforeAll, describe, expect, test } from 'vitest';
import type { CliContext } from '../../../../src/commands/shared/process.ts';
import { node, type NodeOptions } from '../../support/node.ts';

/** A terminal has it loaded, and the clock of these tests does not wait for a file that is read. */
beforeAll(() => import('../../../../src/report/live/terminal-view.ts').then(() => import('log-update')));

const escape = '\u001b';
const unmet: NodeOptions = { file: 'version: 1\nprerequisites: { data: { path: /srv/data, timeout: 5s } }\n' };

describe('--format json: stdout is one JSON document and nothing else', () => {
  test.each([
    ['up', 'muster.report/1', 0],
    ['up --dry-run', 'muster.report/1', 0],
    ['up -q', 'muster.report/1', 0],
    ['up -v', 'muster.report/1', 0],
    ['check', 'muster.check/1', 0],
    ['check -q ready', 'muster.check/1', 0],
    ['plan', 'muster.plan/1', 0],
    ['plan -q --fix', 'muster.plan/1', 0],
    ['status', 'muster.status/1', 0],
    ['status -q -v', 'muster.status/1', 0],
    ['report', 'muster.report/1', 0],
    ['report -q', 'muster.report/1', 0],
  ])('%s', async (command, schema, code) => {
    const testNode = node();
    await testNode.run('up', '-q');
    const ended = await testNode.run(...command.split(' '), '--format', 'json');
    expect(ended.code).toBe(code);
    expect(ended.out.endsWith('}\n')).toBe(true);
    expect(JSON.parse(ended.out)).toMatchObject({ schema });
  });

  test('a failed run and a failed check also print one document', async () => {
    const { code, out } = await node(unmet).run('up', '--format=json');
    expect(code).toBe(124);
    expect(JSON.parse(out)).toMatchObject({ outcome: 'late', exitCode: 124 });
    const checked = await node(unmet).run('check', '--format=json');
    expect([checked.code, JSON.parse(checked.out)]).toMatchObject([
      1,
      { met: false, prerequisites: [{ name: 'data' }, {}] },
    ]);
  });

  test('has no colours, whatever is asked for', async () => {
    const testNode = node({ console: { outIsTerminal: true, errIsTerminal: true } });
    await testNode.run('up', '-q');
    for (const verb of ['up', 'check', 'plan', 'status', 'report']) {
      expect((await testNode.run(verb, '--format', 'json', '--color', 'always')).out).not.toContain(escape);
    }
  });
});

describe('results go to stdout, all else to stderr', () => {
  test('up prints its progress on stderr and its report on stdout', async () => {
    const { out, err } = await node().run('up');
    expect(out).toMatch(/^READY after /);
    expect(err).toMatch(/^muster 0\.1\.0 on n1: /);
    expect(err).toMatch(/^ready after /m);
    expect(err).not.toContain('READY');
  });

  test('check, plan, status and report have nothing to say on stderr', async () => {
    const testNode = node();
    await testNode.run('up');
    for (const verb of ['check', 'plan', 'status', 'report']) {
      const { out, err } = await testNode.run(verb);
      expect([out.length > 0, err]).toEqual([true, '']);
    }
  });

  test('at boot the journal has everything in lines with priorities, and no report', async () => {
    const { out, err } = await node({ console: { errIsJournal: true } }).run('up');
    expect(out).toBe('');
    expect(
      err
        .trimEnd()
        .split('\n')
        .filter(line => !/^<[3-6]>/.test(line)),
    ).toEqual([]);
    expect(err).toMatch(/<6>.*ready/);
  });

  test('-q: nothing but the exit status', async () => {
    const testNode = node(unmet);
    expect(await testNode.run('up', '-q')).toEqual({ code: 124, out: '', err: '' });
    for (const verb of ['plan', 'status', 'report'])
      expect(await testNode.run(verb, '-q')).toEqual({ code: 0, out: '', err: '' });
    expect(await testNode.run('check', '-q')).toEqual({ code: 1, out: '', err: '' });
    expect((await testNode.run('check', '-q', 'nothing')).err).toContain('no such prerequisite: nothing (');
  });

  test('-v: every event of the run as JSON on stderr, and every prerequisite in the report', async () => {
    const many = Array.from({ length: 40 }, (_, index) => `  p${index}: { path: /srv/ready }\n`).join('');
    const options = { file: `version: 1\nprerequisites:\n${many}` };
    const { out, err } = await node(options).run('up', '-v');
    const told = err
      .split('\n')
      .filter(line => line.startsWith('{'))
      .map(line => (JSON.parse(line) as { type: string }).type);
    expect([told[0], told.at(-1)]).toEqual(['run-started', 'run-ended']);
    expect(told).toContain('gate-passed');
    for (let index = 0; index < 40; index++) expect(out).toMatch(new RegExp(`\\bp${index}\\b`));
    expect((await node(options).run('up')).out).not.toMatch(/\bp0\b.*\bp39\b/s);
  });
});

describe('colours', () => {
  const terminal = { outIsTerminal: true, errIsTerminal: true };
  test.each<[string, Partial<CliContext['console']>, string[], boolean]>([
    ['on a terminal', terminal, [], true],
    ['not in a pipe', {}, [], false],
    ['not in a pipe beside a terminal', { errIsTerminal: true }, [], false],
    ['auto is the default', terminal, ['--color', 'auto'], true],
    ['not with NO_COLOR', { ...terminal, environment: { NO_COLOR: '1' } }, [], false],
    ['an empty NO_COLOR says nothing', { ...terminal, environment: { NO_COLOR: '' } }, [], true],
    ['not on a dumb terminal', { ...terminal, environment: { TERM: 'dumb' } }, [], false],
    ['never', terminal, ['--color', 'never'], false],
    ['always, in a pipe', {}, ['--color', 'always'], true],
    ['always, against NO_COLOR', { environment: { NO_COLOR: '1' } }, ['--color', 'always'], true],
  ])('%s', async (_, console, argv, coloured) => {
    const testNode = node({ console });
    await testNode.run('up', '-q');
    for (const verb of ['check', 'status', 'report']) {
      expect((await testNode.run(verb, ...argv)).out.includes(escape)).toBe(coloured);
    }
  });

  test('of the progress follow stderr, those of the report follow stdout', async () => {
    const { out, err } = await node({
      console: { errIsTerminal: true, environment: { LANG: 'C.UTF-8', TERM: 'xterm' } },
    }).run('up');
    expect([out.includes(escape), err.includes(escape)]).toEqual([false, true]);
  });
});

describe('the command that explains the messages', () => {
  const more = async (console: Partial<CliContext['console']>, ...argv: string[]) =>
    (await node({ console }).run(...argv)).err.split('\n').filter(line => line.startsWith('more: '));

  test('comes last on a terminal, once for all codes', async () => {
    const { err } = await node({ console: { errIsTerminal: true } }).run('skip', 'ready');
    expect(err).toMatch(/^muster: no-run: [^]*\n {2}muster up --without NAME\nmore: muster explain no-run\n$/);
  });

  test('names the problems of the file', async () => {
    const testNode = node({ file: 'version: 1\nservcies: []\n', console: { errIsTerminal: true } });
    expect((await testNode.run('up')).err).toMatch(/\nmore: muster explain unknown-key file-invalid\n$/);
  });

  test.each<[string, Partial<CliContext['console']>, string[]]>([
    ['after a typing error', { errIsTerminal: true }, ['skpi', 'ready']],
    ['in a pipe', {}, ['skip', 'ready']],
    ['with -q', { errIsTerminal: true }, ['skip', '-q', 'ready']],
    ['without a message', { errIsTerminal: true }, ['check']],
  ])('does not come %s', async (_, console, argv) => {
    expect(await more(console, ...argv)).toEqual([]);
  });
});
