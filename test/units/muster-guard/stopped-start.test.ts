/** A shutdown ends the start of the guard. systemd then runs only `ended`, and no `clean`. */
import { expect, test } from 'vitest';
import { machine, type Machine } from '../support/guard-machine.ts';

const stopped = { clean: 'run-1\n' };
const unclean = { running: 'run-1\n' };

function setGuardTimes(node: Machine, activeAt: number): void {
  node.states('muster-guard.service', `InactiveExitTimestampMonotonic=20\nActiveEnterTimestampMonotonic=${activeAt}\n`);
}

test.for([
  { earlier: 'an orderly stop', before: stopped, mark: undefined },
  { earlier: 'a crash', before: unclean, mark: unclean.running },
])('a stop at any step of the start leaves the record of $earlier', ({ before, mark }) => {
  const whole = machine(before);
  whole.run('running');
  for (let killAt = 1; killAt <= whole.calls().length + 1; killAt += 1) {
    const node = machine(before);
    setGuardTimes(node, 0);
    node.run('running', { killAt });
    node.run('ended', { result: 'signal' });
    expect(node.content()['running'], `killed at step ${killAt}`).toBe(mark);
  }
});

test.for([
  { what: 'the guard has been active', activeAt: 30, result: 'success' },
  { what: 'its start has timed out', activeAt: 0, result: 'timeout' },
])('the mark stays if $what', ({ activeAt, result }) => {
  const node = machine(stopped);
  setGuardTimes(node, activeAt);
  node.run('running');
  expect([node.run('ended', { result }), node.content()]).toEqual([0, { running: 'run-2\n' }]);
});
