/** Bugs are written into the built program, and the node must still start, but only with its prerequisite. */
import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  nothingHasStarted,
  parksSoon,
  sanReturns,
  withMuster,
  type Check,
  type Event,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';
import { dropIn, readReport } from '../../lab/support/site.ts';

/** Inserts code at the beginning of a function of muster.service's program. */
function insertBug(name: string, code: string): Step {
  return withMuster(async node => {
    const program = await readFile(new URL('../../../../dist/muster.mjs', import.meta.url), 'utf8');
    const head = new RegExp(`function ${name}\\(.*\\) \\{$`, 'm');
    expect(head.test(program), `the program has ${name}`).toBe(true);
    await node.write('/opt/buggy.mjs', program.replace(head, `$& ${code};`));
    const command = 'ExecStart=\nExecStart=/opt/muster-src/bin/node /opt/buggy.mjs up';
    await dropIn(node, 'muster.service', `[Service]\n${command}\n`);
  });
}

function endsReadyAfter(restarts: number): Check {
  return async muster => {
    expect(await readReport(muster)).toMatchObject({ outcome: 'ready' });
    expect(await muster.unit('muster.service')).toMatchObject({ activeState: 'active', restarts });
  };
}

function uncaught(what: string, bug: string): Event {
  return {
    title: `after an uncaught ${what} muster starts again, and goes on waiting`,
    steps: [
      insertBug('runCliAndExit', `process.on('SIGUSR2', () => { ${bug}; })`),
      ...bootAndPark,
      withMuster('systemctl kill --kill-who=main --signal=USR2 muster'),
      withMuster(until('journalctl --boot | grep -q "Error: stray"')),
      withMuster(untilTwoMoreHeartbeats),
      nothingHasStarted,
      sanReturns,
    ],
    wanted: 'up',
    checks: [endsReadyAfter(1)],
  };
}

function advisoryCheck(what: string, bug: string, note: string): Event {
  const costsOnlyItsFinding: Check = async muster => {
    const { findings } = await readReport(muster);
    // The dummy daemons die of their signal, so each reboot counts as a crash.
    const messages = findings.filter(({ code }) => code !== 'crashes-in-a-row').map(({ message }) => message);
    expect(messages).toEqual([expect.stringContaining(`not checked: ${note}`)]);
    expect((await muster.exec(['pgrep', '-f', 'buggy.mjs'])).stdout).toBe('');
  };
  return {
    title: `an advisory check that ${what} changes nothing about the start`,
    steps: [insertBug('checkProgramsInstalled', bug), ...bootAndPark, sanReturns],
    wanted: 'up',
    checks: [endsReadyAfter(0), costsOnlyItsFinding],
  };
}

const throws = 'throw new Error("bad")';
const rejects = 'Promise.reject(new Error("stray"))';
const blocks = 'for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';

compareBesideEnable([
  {
    title: 'a bug in muster',
    lab: { daemons: 'dummy' },
    config: parksSoon,
    events: [
      uncaught('exception', 'throw new Error("stray")'),
      uncaught('rejection', rejects),
      advisoryCheck('throws', throws, 'missing programs (bad)'),
      advisoryCheck('never resolves', 'return new Promise(() => {})', 'missing programs (no answer within 5s)'),
      advisoryCheck('loops for ever', blocks, 'missing programs'),
      advisoryCheck('rejects unawaited', `${rejects}; ${throws}`, 'missing programs (bad)'),
    ],
  },
]);
