import { Command, CommanderError } from 'commander';
import { describe, expect, test } from 'vitest';
import { translateCommanderError } from '../../src/cli/did-you-mean.ts';
import { formatCodeAndMessage } from '../../src/lib/messages/catalogue.ts';
import { SystemdError } from '../../src/system/systemd/systemd.ts';
import { node } from '../commands/support/node.ts';

describe('wrong usage prints a message with a suggestion, and exits with 2', () => {
  test.each<[string, string[], string]>([
    ['a misspelt verb', ['upp'], 'muster: unknown-name: no such verb: upp (did you mean up?)\n'],
    ['another one', ['isntall'], 'muster: unknown-name: no such verb: isntall (did you mean install?)\n'],
    ['and another', ['staus'], 'muster: unknown-name: no such verb: staus (did you mean status?)\n'],
    ["systemctl's word", ['start'], 'muster: unknown-name: no such verb: start (did you mean up?)\n'],
    ["systemctl's other word", ['stop'], 'muster: unknown-name: no such verb: stop (did you mean down?)\n'],
    ["a linter's word", ['validate'], 'muster: unknown-name: no such verb: validate (did you mean plan?)\n'],
    ['a word like no other', ['xyzzy'], 'muster: unknown-name: no such verb: xyzzy (see: muster --help)\n'],
    [
      'a word of the language',
      ['constructor'],
      'muster: unknown-name: no such verb: constructor (see: muster --help)\n',
    ],
    [
      "another tool's option",
      ['up', '--json'],
      'muster: unknown-name: no such option of muster up: --json (did you mean --format json?)\n',
    ],
    [
      'a short one',
      ['down', '-n'],
      'muster: unknown-name: no such option of muster down: -n (did you mean --dry-run?)\n',
    ],
    [
      "another tool's where nothing is like it",
      ['check', '-n'],
      'muster: unknown-name: no such option of muster check: -n (see: muster check --help)\n',
    ],
    [
      'a misspelt option',
      ['up', '--dryrun'],
      'muster: unknown-name: no such option of muster up: --dryrun (did you mean --dry-run?)\n',
    ],
    [
      'another one',
      ['status', '--fromat', 'json'],
      'muster: unknown-name: no such option of muster status: --fromat (did you mean --format?)\n',
    ],
    [
      'an option before the verb',
      ['-v', 'up'],
      'muster: unknown-name: no such option before the verb: -v (options come after the verb)\n',
    ],
    [
      'an option of none before it',
      ['--verison'],
      'muster: unknown-name: no such option before the verb: --verison (did you mean --version?)\n',
    ],
    [
      'a long option with one dash, whose first letter is an option too',
      ['status', '-watch'],
      'muster: unknown-name: no such option of muster status: -watch (did you mean --watch?)\n',
    ],
    [
      'one whose first letter takes a value, which would be the rest of it',
      ['check', '-config=/etc/muster/muster.yaml'],
      'muster: unknown-name: no such option of muster check: -config (did you mean --config?)\n',
    ],
    [
      'one whose first letter is none',
      ['up', '-dry-run'],
      'muster: unknown-name: no such option of muster up: -dry-run (did you mean --dry-run?)\n',
    ],
    [
      'one before the verb',
      ['-version'],
      'muster: unknown-name: no such option before the verb: -version (did you mean --version?)\n',
    ],
    [
      'one of several letters that is none',
      ['status', '-wx'],
      'muster: unknown-name: no such option of muster status: -x (see: muster status --help)\n',
    ],
    [
      'the help of a misspelt verb',
      ['help', 'chek'],
      'muster: unknown-name: no such verb: chek (did you mean check?)\n',
    ],
    ['an option without its value', ['up', '-c'], 'muster: value-missing: --config needs a value: --config <file>\n'],
    [
      'a value that is none',
      ['check', '--format', 'xml'],
      'muster: option-value: --format needs text or json, not xml\n',
    ],
    [
      'a misspelt value',
      ['check', '--format', 'jsn'],
      'muster: option-value: --format needs text or json, not jsn (did you mean json?)\n',
    ],
    [
      'a misspelt argument',
      ['schema', 'scenaro'],
      'muster: option-value: muster schema needs file or scenario, not scenaro (did you mean scenario?)\n',
    ],
    [
      'a colour that is none',
      ['check', '--color', 'red'],
      'muster: option-value: --color needs auto, always or never, not red\n',
    ],
    ['an argument too many', ['up', 'data'], 'muster: arguments-left: muster up takes no argument: leave out data\n'],
    [
      'several of them',
      ['schema', 'file', 'a', 'b'],
      'muster: arguments-left: muster schema takes 1 argument: leave out a b\n',
    ],
    [
      'an argument too few',
      ['skip'],
      'muster: argument-missing: muster skip needs at least one name; see: muster skip --help\n',
    ],
    [
      'an option of other verbs',
      ['status', '--dry-run'],
      'muster: unknown-name: no such option of muster status: --dry-run (it is one of: up, down, install, uninstall)\n',
    ],
    [
      '--yes with nothing to ask',
      ['up', '--yes'],
      'muster: option-misplaced: --yes means nothing without --recover: leave out --yes\n',
    ],
    [
      'an unknown prerequisite',
      ['check', 'redy'],
      'muster: unknown-name: no such prerequisite: redy (did you mean ready?)\n',
    ],
    [
      'one like no other',
      ['check', 'xyzzy'],
      'muster: unknown-name: no such prerequisite: xyzzy (the file has: ready, corosync-config)\n',
    ],
    [
      'several of them',
      ['check', 'redy', 'ready', 'xyzzy'],
      'muster: unknown-name: no such prerequisite: redy (did you mean ready?), xyzzy (the file',
    ],
    ['a prerequisite among good ones', ['check', 'ready', 'dat'], 'muster: unknown-name: no such prerequisite: dat ('],
  ])('%s', async (_, argv, says) => {
    const testNode = node();
    const { code, out, err } = await testNode.run(...argv);
    expect([code, out]).toEqual([2, '']);
    expect(err.startsWith(says)).toBe(true);
    expect(err.split('\n')).toHaveLength(2);
    expect([testNode.requests(), testNode.connections.open, testNode.stores.names()]).toEqual([[], 0, []]);
  });

  test('an unknown error code of commander keeps its text', () => {
    const error = new CommanderError(1, 'commander.error', 'error: nobody knows');
    expect(translateCommanderError(error, new Command(), [])).toEqual(['wrong-usage', { reason: 'nobody knows' }]);
    expect(formatCodeAndMessage(...translateCommanderError(error, new Command(), []))).toBe(
      'wrong-usage: nobody knows; see: muster --help',
    );
  });

  test('no verb at all: the help, on stderr', async () => {
    const { code, out, err } = await node().run();
    expect([code, out]).toEqual([2, '']);
    expect(err).toMatch(/^Usage: muster VERB \[options\]\n/);
  });
});

describe('somebody who is not root', () => {
  test.each<[string[], RegExp]>([
    [
      ['up'],
      /^muster: needs-root: muster up starts system services: run it as root, or only look with: muster up --dry-run\n$/,
    ],
    [
      ['down'],
      /^muster: needs-root: muster down stops system services: run it as root, or only look with: muster down --dry-run\n$/,
    ],
    [['plan', '--fix'], /^muster: needs-root: muster plan --fix writes below \/etc\/systemd\/system: run it as root, /],
    [['install'], /^muster: needs-root: muster install changes what systemd starts at boot: run it as root/],
    [['uninstall'], /^muster: needs-root: muster uninstall changes what systemd starts at boot: run it as root/],
  ])('cannot run %j, and gets the reason', async (argv, says) => {
    const testNode = node({ system: { userId: 1000 } });
    const { code, out, err } = await testNode.run(...argv);
    expect([code, out]).toEqual([2, '']);
    expect(err).toMatch(says);
    expect([testNode.requests(), testNode.connections.made, testNode.locks.size]).toEqual([[], 0, 0]);
  });

  test.each([[['check']], [['plan']], [['status']], [['up', '--dry-run']], [['up', '--user']]])(
    'can %j',
    async argv => {
      expect((await node({ system: { userId: 1000 } }).run(...argv)).code).toBe(0);
    },
  );
});

describe('when systemd does not answer', () => {
  test.each([['up'], ['up --dry-run'], ['down'], ['check']])(
    '%s says so within 5 s, and ends with 1',
    async command => {
      const testNode = node({ file: 'version: 1\nprerequisites: { data: { mount: /srv/data } }\n' });
      testNode.world.systemd.loseBus();
      const { code, out, err } = await testNode.run(...command.split(' '));
      if (command === 'check') expect(out).toMatch(/unknown +data /);
      else
        expect([out, err]).toEqual([
          '',
          expect.stringMatching(
            /^muster: bus-silent: systemd cannot be reached for \w+: the bus at \S+ did not work for 5s \(.*\n$/,
          ),
        ]);
      expect(code).toBe(1);
      expect(testNode.world.host.clock.now()).toBeLessThanOrEqual(10_000);
      expect([testNode.requests(), testNode.stores.names(), testNode.locks.size, testNode.connections.open]).toEqual([
        [],
        [],
        0,
        0,
      ]);
    },
  );

  test('plan shows the order and what it could not see', async () => {
    const testNode = node();
    testNode.world.systemd.loseBus();
    const { code, out, err } = await testNode.run('plan');
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(/corosync\.service.*not-visible: .*systemd\s+cannot\s+be\s+reached/s);
    expect(testNode.world.host.clock.now()).toBeLessThanOrEqual(10_000);
  });

  test('plan --fix writes nothing, because it cannot rule out an ordering cycle', async () => {
    const testNode = node({ file: 'version: 1\nprerequisites: { data: { mount: /srv/data } }\n' });
    testNode.world.systemd.loseBus();
    const { code, err } = await testNode.run('plan', '--fix');
    expect(code).toBe(1);
    expect(err).toMatch(/^muster: bus-silent: systemd cannot be reached for .*\n$/);
  });

  test('a boot waits for the bus, and then succeeds', async () => {
    const identity = {
      host: 'n1',
      bootId: '3f1a9b52-6f6e-4c1d-9a55-0d0c5c0e7a11',
      trigger: 'boot',
      pid: 1,
      version: '1',
    } as const;
    const testNode = node({ system: { identity: () => identity } });
    testNode.world.systemd.loseBus();
    testNode.world.host.clock.schedule(10_000, () => testNode.world.systemd.restoreBus());
    expect((await testNode.run('up')).code).toBe(0);
  });

  test('no verb shows a stack trace if the address of the bus is unknown', async () => {
    const connect = () => Promise.reject(new SystemdError('bus-unknown'));
    for (const verb of ['up', 'check', 'plan', 'down']) {
      const { code, out, err } = await node({ system: { connect } }).run(verb, '--user');
      expect([code, out]).toEqual([1, '']);
      expect(err).toMatch(/^muster: bus-unknown: the user's systemd cannot be found: .*\n$/);
    }
    const { code, out, err } = await node({ system: { connect } }).run('status', '--user');
    // What is known without it is shown; that it is not all says the exit status.
    expect(out).toMatch(/^NO RUN in this boot/);
    expect(out).not.toContain('to do');
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(
        /^muster: daemons-unseen: the state of the daemons is unknown: the user's systemd cannot be found: .*\n$/,
      ),
    ]);
  });
});
