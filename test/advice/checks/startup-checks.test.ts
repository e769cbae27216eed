import { expect, test } from 'vitest';
import {
  checksRunAtStartup,
  collectStartupFindings,
  runRequestedChecks,
  type ChildCheckRunner,
} from '../../../src/advice/checks/startup-checks.ts';
import type { Ports } from '../../../src/system/ports.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { config, files, node, programs } from '../support/node.ts';

const request = { bus: 'system', config: config(''), known: new Map() } as const;
const never = (): Promise<never> => new Promise(() => undefined);

async function messagesFrom(child: ChildCheckRunner, clock = createVirtualClock()): Promise<string[]> {
  const found = await clock.run(collectStartupFindings(request, child, clock, new AbortController().signal));
  return found.map(({ message }) => message);
}

/** Each check finds its own subject, until the process comes to the faulty one. */
function childWith(faulty: string, fault: () => Promise<void>, signals: AbortSignal[] = []): ChildCheckRunner {
  return async ({ subjects }, onChecked, signal) => {
    signals.push(signal);
    for (const subject of subjects) {
      if (subject === faulty) return await fault();
      onChecked({ subject, results: [{ code: 'autostart', severity: 'warning', message: subject, remedy: '' }] });
    }
  };
}

test('sound checks share one process', async () => {
  const signals: AbortSignal[] = [];
  expect(await messagesFrom(childWith('', never, signals))).toHaveLength(checksRunAtStartup.length);
  expect(signals).toHaveLength(1);
});

test.each([
  ['blocks', never, 'no answer within 12s'],
  ['kills', () => Promise.resolve(), 'the process has died'],
])('a check that %s its process costs only its own finding', async (_, fault, reason) => {
  const signals: AbortSignal[] = [];
  const others = checksRunAtStartup.map(({ subject }) => subject).filter(subject => subject !== 'missing programs');

  const messages = await messagesFrom(childWith('missing programs', fault, signals));

  expect(messages).toEqual([...others, `not checked: missing programs (${reason})`]);
  expect(signals.filter(signal => !signal.aborted)).toEqual([]);
});

test('if every process hangs, muster gives up after the third', async () => {
  const clock = createVirtualClock();
  const began = clock.now();
  expect(await messagesFrom(never, clock)).toEqual([
    expect.stringMatching(/^not checked: the kernel .*sbd \(no answer/),
  ]);
  expect(clock.now() - began).toBe(36_000);
});

test('if no process can start, one note says why', async () => {
  const messages = await messagesFrom(() => Promise.reject(new Error('spawn ENOMEM')));
  expect(messages).toEqual([expect.stringMatching(/^not checked: .* \(spawn ENOMEM\)$/)]);
});

test('a file that hangs costs only the check that reads it', async () => {
  const clock = createVirtualClock();
  const disk = files(programs);
  const list: Ports['files']['list'] = path => (path.startsWith('/etc/muster') ? never() : disk.list(path));
  const ports = { clock, systemd: fakeSystemd(node()), files: { ...disk, list } };
  const ofBoot = { ...request.config, sources: ['/etc/muster/muster.yaml'] };

  const child: ChildCheckRunner = (asked, onChecked, signal) =>
    runRequestedChecks({ ...asked, config: ofBoot }, ports, onChecked, signal);

  expect(await messagesFrom(child, clock)).toEqual([
    'not checked: files that muster does not read (no answer within 5s)',
  ]);
});
