import { expect, test } from 'vitest';
import { buildPhaseSpans, describePhaseSpan } from '../../../src/report/timing/phase-spans.ts';
import * as runs from '../support/runs.ts';
import { corosync, stream, reportOf, watched } from '../support/stream.ts';

test('a wait is described by its longest reason, not its last', () => {
  const { events } = stream([runs.ring])
    .emit(...watched('ring0'))
    .observe('ring0', 'unmet', 'no carrier')
    .at(9000)
    .observe('ring0', 'unmet', 'tentative')
    .at(10_000)
    .meet('ring0', '');
  expect(buildPhaseSpans(reportOf(events)).prerequisites.map(span => describePhaseSpan(span))).toEqual(['no carrier']);
});

test('each attempt and each pause of a service has its own span', () => {
  const spans = buildPhaseSpans(reportOf(runs.retriedBoot())).services.filter(({ name }) => name === corosync);
  expect(spans.map(({ kind }) => kind)).toEqual(['start', 'backoff', 'start', 'backoff', 'start', 'readiness']);
});
