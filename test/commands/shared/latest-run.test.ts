import { describe, expect, test } from 'vitest';
import { node } from '../support/node.ts';

const stateFile = '/run/muster/state.json';
const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data, timeout: 2min } }\n';

describe('the state file', () => {
  test('of a good run is read without a notice', async () => {
    const machine = node();
    await machine.run('up');
    expect(await machine.run('status')).toMatchObject({ out: expect.stringMatching(/^READY/), err: '' });
  });

  test('that is damaged is named, and the saved report is shown instead', async () => {
    const machine = node();
    await machine.run('up');
    machine.stores.put(stateFile, '{"schema":');
    const { out, err } = await machine.run('status');
    expect(out).toMatch(/^READY on n1: /);
    expect(err).toContain(`record-skipped: ${stateFile} is skipped: it is damaged`);
  });

  test('that may not be read leaves it open whether there was a run, and says why', async () => {
    const machine = node({ system: { userId: 1000 } });
    machine.stores.fail('/run/muster', 'permission denied');
    const { out, err } = await machine.run('status');
    expect(out).toMatch(/^UNKNOWN on n1: /);
    expect(err).toMatch(/run-unseen: .*permission denied/s);
  });
});

describe('a run without an outcome', () => {
  test.each([
    ['is counted on to this moment while its process lives', 'muster\0up\0', /^in progress for 40s on n1/],
    ['was killed if another program has its pid', 'sshd\0', /^ENDED WITHOUT A REPORT on n1: /],
    ['was killed if its process is gone', undefined, /^ENDED WITHOUT A REPORT on n1: /],
  ])('%s', async (_, text, headline) => {
    const machine = node({ file: waiting });
    const { files, clock } = machine.world.host;
    await clock.advance(60_000);
    const running = await machine.begin('up');
    await clock.advance(40_000);
    if (text === undefined) await files.remove('/proc/401');
    else files.put('/proc/401/cmdline', { text });
    expect((await machine.run('status')).out).toMatch(headline);
    await running.end();
  });
});

test('a run that has its outcome is over, even while its process lives', async () => {
  const machine = node();
  await machine.run('up');
  machine.world.host.files.put('/proc/401/cmdline', { text: 'muster\0up\0' });
  expect((await machine.run('status')).out).toMatch(/^READY on n1: /);
});
