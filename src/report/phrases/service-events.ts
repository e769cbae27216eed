/** Puts the events of one service into words. */
import { formatDuration } from '../../lib/duration.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { ServiceSkipCause } from '../../start/events/run-event.ts';
import type { RunState, ServiceEvent, ServiceState } from '../../start/events/run-state.ts';
import { prefixDuration, prefixIfPresent } from '../text/layout.ts';
import { getFirstInvocationTime, toLines, type EventLogLine, type EventOf } from './log-line.ts';
import { describeNextAttempt, describeServiceWait, phaseDescriptions } from './states.ts';

const skipDescriptions: Readonly<Record<ServiceSkipCause, string>> = {
  'earlier-service': 'a service before it did not start',
  requires: 'something that it requires is missing',
  outcome: 'the cluster cannot start now',
  stopped: 'muster was told to stop',
  'dry-run': 'dry run',
};

export function formatServiceEvent(event: ServiceEvent, before: RunState, after: RunState): EventLogLine[] {
  const { unit } = event;
  const [previous, row] = [before.services.get(unit), after.services.get(unit)];
  if (!previous || !row) return [];

  const at = formatDuration(event.at - getFirstInvocationTime(after));
  const last = row.attempts.at(-1);
  const took = last ? formatDuration(event.at - last.requestedAt) : '0';

  switch (event.type) {
    case 'service-found-active':
      return toLines('info', `${unit}: already running`);
    case 'service-requested':
      return toLines(
        'info',
        `${unit}: start requested at ${at}${event.attempt > 1 ? `, attempt ${event.attempt}` : ''}`,
      );
    case 'service-starting':
      return [];
    case 'service-attempt-ended':
      return formatAttemptEnded(event, took);
    case 'service-retry':
      return toLines('info', `${unit}: ${describeNextAttempt(event.delay)}`);
    case 'service-waiting':
      return toLines(
        'info',
        event.prerequisites.length > 0 && `${unit}: ${describeServiceWait(previous, event.prerequisites)}`,
      );
    case 'service-active':
      return toLines('info', `${unit}: active at ${at}, started in ${took}`);
    case 'service-observed':
      return formatReadiness(event, previous, row);
    case 'service-ready':
      return toLines('info', `${unit}: ready at ${at}${prefixIfPresent(': ', event.detail)}`);
    case 'service-failed':
      return formatFailed(event, row);
    case 'service-stopping':
      return toLines(
        'warning',
        `${unit}: ${phaseDescriptions.stop}${prefixDuration(', which may take ', event.limit)}`,
      );
    case 'service-stopped':
      return toLines('info', `${unit}: stopped at ${at}`);
    case 'service-skipped':
      return toLines(
        event.cause === 'dry-run' ? 'info' : 'warning',
        `${unit}: not started: ${skipDescriptions[event.cause]}`,
      );
  }
}

function formatAttemptEnded(event: EventOf<'service-attempt-ended'>, took: string): EventLogLine[] {
  if (event.active) return [];
  const text = `${event.unit}: attempt ${event.attempt} ended after ${took}: ${event.detail || event.jobResult}`;
  return toLines('warning', text, ...quoteLog(event.log));
}

function formatReadiness(
  event: EventOf<'service-observed'>,
  previous: ServiceState,
  row: ServiceState,
): EventLogLine[] {
  const { unit, status, reason } = event;
  if (status === 'met' || (previous.observed === status && previous.detail === reason)) return [];
  if (previous.status === 'ready') return toLines('warning', `${unit}: ${phaseDescriptions.lost}: ${reason}`);
  return toLines('info', `${unit}: ${row.status === 'active' ? `${phaseDescriptions.readiness}: ` : ''}${reason}`);
}

/** Reports a failed service without repeating the detail or the log of its last attempt. */
function formatFailed({ unit, detail, log }: EventOf<'service-failed'>, { attempts }: ServiceState): EventLogLine[] {
  const last = attempts.at(-1);
  const what = last?.detail === detail ? ` after ${formatCount(last.number, 'attempt')}` : `: ${detail}`;
  const isSameLog = last?.log.join('\n') === log.join('\n');
  return toLines('error', `${unit}: failed${what}`, ...(isSameLog ? [] : quoteLog(log)));
}

function quoteLog(log: readonly string[]): string[] {
  return log.map(line => `  | ${line}`);
}
