import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import { createRunEventEmitter } from '../../../src/start/run/begin-run.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

describe('sinks', () => {
  test('a sink that throws is dropped, and the others get all events', () => {
    const clock = createVirtualClock();
    const heard: RunEvent[] = [];
    let calls = 0;
    const broken = () => {
      calls += 1;
      throw new Error('disk full');
    };
    const emit = createRunEventEmitter(clock, [broken, told => heard.push(told)]);
    emit({ type: 'gate-passed' });
    emit({ type: 'prerequisite-met', name: 'a' });
    expect(heard.map(({ type }) => type)).toEqual(['gate-passed', 'prerequisite-met']);
    expect(calls).toBe(1);
  });

  test('events carry the time since the run began, whatever the clock said then', async () => {
    const clock = createVirtualClock();
    await clock.advance(5000);
    const heard: RunEvent[] = [];
    const emit = createRunEventEmitter(clock, [told => heard.push(told)]);
    await clock.advance(12.3456789);
    emit({ type: 'gate-passed' });
    expect(heard).toEqual([{ at: 12.346, type: 'gate-passed' }]);
  });
});
