import { describe, expect, it } from 'vitest';
import { renderStatusText } from '../../../../../src/commands/status/output/text.ts';
import type { StatusView } from '../../../../../src/commands/status/view.ts';
import type { RunEventBody } from '../../../../../src/start/events/run-event.ts';
import { reportOf, stream } from '../../../../report/support/stream.ts';
import { workingNode } from '../../support/view.ts';

function status(changes: Partial<StatusView>): string {
  return renderStatusText({ ...workingNode, ...changes }, { columns: 80, colour: false, utf8: true });
}

describe('the status', () => {
  it.each<[string, RunEventBody]>([
    ['the system is shutting down', { type: 'stop-requested', cause: 'shutdown', deferred: true }],
    ['held: this node has crashed', { type: 'run-held', reason: 'this node has crashed', advice: '' }],
  ])('says of a run in progress "%s"', (line, event) => {
    const report = reportOf(stream([]).emit(event).events);
    expect(status({ report, running: { pid: 412, sinceWritten: 0 } })).toContain(`\n  ${line}\n`);
  });

  it('mentions an invalid file although the cluster works', () => {
    const text = status({ file: { is: 'invalid', problem: '1 problem: unknown kind' } });
    expect(text).toMatch(/^READY on alpha: /);
    expect(text).toContain('\n  file:    1 problem: unknown kind\n  to do:   muster check\n');
  });
});
