/** Converts an ISO 8601 time to milliseconds since the epoch. Returns NaN for anything else. */
export function isoTimeToEpochMs(time: string): number {
  return Date.parse(time);
}

export function isoTimeToDate(time: string): Date {
  return new Date(time);
}

export function epochMsToDate(milliseconds: number): Date {
  return new Date(milliseconds);
}

/** Formats milliseconds since the epoch as an ISO 8601 time in UTC. */
export function epochMsToIsoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}

/**
 * Formats an ISO 8601 time for people, as in `2026-03-01 03:12:09 +01:00`. It keeps the time zone, and writes `Z` as
 * `UTC`.
 */
export function formatTimestamp(time: string): string {
  const match = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:?\d\d)$/.exec(time);
  return match ? `${match[1]} ${match[2]} ${match[3] === 'Z' ? 'UTC' : match[3]}` : time;
}
