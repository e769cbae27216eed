import { describe, expect, test } from 'vitest';
import { RunStopController, RunStoppedError } from '../../../src/start/context/stop-controller.ts';

function stopWithRecord() {
  const told: string[] = [];
  const stop = new RunStopController(cause => told.push(cause));
  const causeInEffect = () => (stop.signal.aborted ? (stop.signal.reason as RunStoppedError).cause : undefined);
  return { stop, told, causeInEffect };
}

describe('the stop request', () => {
  test('takes effect at once, with its cause as the reason', () => {
    const { stop, told, causeInEffect } = stopWithRecord();
    stop.request('SIGTERM');
    expect(causeInEffect()).toBe('SIGTERM');
    expect(stop.signal.reason).toBeInstanceOf(RunStoppedError);
    expect(told).toEqual(['SIGTERM']);
    expect(stop.shutdown.aborted).toBe(false);
  });

  test('the first cause wins, and is reported once; a shutdown is known as one all the same', () => {
    const { stop, told, causeInEffect } = stopWithRecord();
    stop.request('SIGINT');
    stop.request('SIGTERM');
    stop.request('shutdown');
    expect([stop.cause, causeInEffect()]).toEqual(['SIGINT', 'SIGINT']);
    expect(told).toEqual(['SIGINT']);
    expect([stop.shuttingDown, stop.shutdown.aborted]).toEqual([true, true]);
  });
});
