/**
 * Judges the trace of a sequence. Each line is `TYPE|TEXT`, and those of play.sh end in `|MILLISECONDS`:
 *
 *   begin, end  an action
 *   ran         a unit has begun to start
 *   rest        the states of the units, once muster, its watcher and all jobs have ended
 *   reset       `systemctl reset-failed` has made a failed unit inactive
 *   unheard     a requested cluster has not started without the SAN
 *   stuck       something has not ended
 */
interface Line {
  readonly type: string;
  readonly text: string;
  readonly at: number;
}

/** `tried` allows a failure. `either` is for a unit that the instructions leave open. */
type Wanted = 'up' | 'down' | 'tried' | 'either';
type WantedStates = Readonly<Record<string, Wanted>>;

const allowedStates: Record<Wanted, readonly string[]> = {
  up: ['active'],
  down: ['inactive', 'failed'],
  tried: ['active', 'failed'],
  either: ['active', 'inactive', 'failed'],
};

/** The manual says that an instruction may be lost this soon after the watcher was killed. */
const excusedMs = 1000;

const begins = (line: Line, action: RegExp): boolean => line.type === 'begin' && action.test(line.text);
const startsCluster = (line: Line): boolean => begins(line, /^start (cluster|pacemaker)$/);
const stopsCluster = (line: Line): boolean => begins(line, /^stop (cluster|pacemaker|corosync)$/);
const allowsCluster = (line: Line): boolean => startsCluster(line) || begins(line, /^provide san$/);

/** Returns a sentence for each breach of a law. */
export function findBreaches(trace: string): string[] {
  const lines = trace.trim().split('\n').map(parseLine);
  const stuck = lines.filter(({ type }) => type === 'stuck');
  if (stuck.length > 0) return stuck.map(({ text }) => `something stays queued: ${text}`);
  if (!lines.some(({ type }) => type === 'rest')) return ['the script has not reached its end'];

  const laws = [lastInstructionWins, requestIsHeard, corosyncIsNotAlone, nothingStartsEarly, oneshotsRunOnce];
  return [...new Set(lines.flatMap((line, index) => laws.flatMap(law => law(line, lines.slice(0, index)))))];
}

function parseLine(line: string): Line {
  const [type = '', text = '', at] = line.split('|');
  return { type, text, at: Number(at) };
}

function stateOf(unit: string, rest: Line): string {
  return new RegExp(`\\b${unit}=(\\S+)`).exec(rest.text)?.[1] ?? 'unknown';
}

function countRuns(unit: string, lines: readonly Line[]): number {
  return lines.filter(({ type, text }) => type === 'ran' && text === unit).length;
}

function isExcused(instruction: Line, lines: readonly Line[]): boolean {
  const kills = lines.filter(({ type, text }) => type === 'end' && text === 'kill watcher');
  return kills.some(({ at }) => instruction.at >= at && instruction.at <= at + excusedMs);
}

function lastInstructionWins(line: Line, before: readonly Line[]): string[] {
  if (line.type !== 'rest') return [];
  const hasCluster = stateOf('pacemaker', line) === 'active';
  return Object.entries(wantedAfter(before))
    .filter(([unit, wanted]) => hasCluster || unit === 'pacemaker' || wanted === 'down')
    .filter(([unit, wanted]) => !allowedStates[wanted].includes(stateOf(unit, line)))
    .map(([unit, wanted]) => `the last instruction has lost: ${unit} is ${stateOf(unit, line)}, and not ${wanted}`);
}

function wantedAfter(lines: readonly Line[]): WantedStates {
  const wanted: Record<string, Wanted> = { pacemaker: 'up', app: 'up', db: 'up', shop: 'up', web: 'up', needer: 'up' };
  for (const [index, line] of lines.entries()) {
    if (line.type === 'reset' && wanted[line.text] === 'tried') wanted[line.text] = 'either';
    if (line.type !== 'begin') continue;
    const end = lines.findIndex(({ type }, other) => type === 'end' && other > index);
    for (const [unit, next] of Object.entries(effectOf(line, wanted, lines.slice(0, end))))
      wanted[unit] = next !== wanted[unit] && isExcused(line, lines) ? 'either' : next;
  }
  return wanted;
}

/** `history` reaches to the end of the action. */
function effectOf(action: Line, wanted: WantedStates, history: readonly Line[]): WantedStates {
  if (startsCluster(action) || action.text === 'restart muster') return { pacemaker: 'up' };
  if (stopsCluster(action)) {
    if (countRuns('pacemaker', history) === 0) return { pacemaker: 'down' };
    // The wait is over. As on any node, this stop takes along the units that need the cluster.
    const taken = ['app', 'needer'].filter(unit => wanted[unit] !== 'down');
    return { pacemaker: 'down', ...Object.fromEntries(taken.map(unit => [unit, 'either'] as const)) };
  }

  switch (action.text) {
    case 'stop db':
      return { db: 'down', shop: 'down' };
    case 'start db': {
      // shop comes back if it still waited, but not if it ran or had a stop of its own.
      const hasOwnStop = history.findLast(line => begins(line, / shop$/))?.text === 'stop shop';
      return wanted['shop'] === 'down' && !hasOwnStop ? { db: 'up', shop: 'either' } : { db: 'up' };
    }
    case 'start shop':
      return { db: 'up', shop: 'up' };
    case 'start app':
      return { app: wanted['app'] === 'up' ? 'up' : 'tried' };
    case 'start web':
      return { web: 'up' };
    default:
      return action.text.startsWith('stop ') ? { [action.text.slice('stop '.length)]: 'down' } : {};
  }
}

function requestIsHeard(line: Line, before: readonly Line[]): string[] {
  const request = before.findLast(startsCluster);
  if (line.type !== 'unheard' || (request && isExcused(request, before))) return [];
  return ['the last instruction has lost: the requested cluster has not started'];
}

function corosyncIsNotAlone(line: Line, before: readonly Line[]): string[] {
  if (line.type !== 'rest' || stateOf('corosync', line) !== 'active' || stateOf('pacemaker', line) === 'active')
    return [];
  // A stop of pacemaker alone leaves a corosync that was running or on its way.
  const lastStop = before.findLastIndex(stopsCluster);
  const isMeant = before[lastStop]?.text === 'stop pacemaker' && before.slice(0, lastStop).some(allowsCluster);
  return isMeant ? [] : ['corosync is alone'];
}

function nothingStartsEarly({ type, text: unit }: Line, before: readonly Line[]): string[] {
  if (type !== 'ran' || unit === 'db' || unit === 'route') return [];
  if (unit === 'corosync' || unit === 'pacemaker')
    return before.some(allowsCluster) ? [] : [`${unit} has started before the SAN`];
  if (countRuns('pacemaker', before) > 0) return [];

  // After= holds a unit back only while the cluster is going to start, and not against a start by hand.
  const isFree = before.some(line => stopsCluster(line) || begins(line, new RegExp(`^start ${unit}$`)));
  return isFree && unit !== 'needer' ? [] : [`${unit} has started before pacemaker`];
}

function oneshotsRunOnce(line: Line, before: readonly Line[]): string[] {
  if (line.type === 'rest' && stateOf('pacemaker', line) === 'active') {
    const runs = countRuns('import', before);
    return runs === 1 ? [] : [`the oneshot import has run ${runs} times`];
  }

  // On any node, each request for a cluster that has run pulls in again what corosync requires.
  const isRepeated = line.type === 'ran' && line.text === 'route' && countRuns('route', before) > 0;
  const hasClusterRun = countRuns('pacemaker', before) > 0 || wasRunningCorosyncStopped(before);
  return isRepeated && !hasClusterRun ? ['the oneshot route has run again'] : [];
}

/** A stop of pacemaker does not count, because an enabled node would keep its corosync then. */
function wasRunningCorosyncStopped(lines: readonly Line[]): boolean {
  const start = lines.findIndex(({ type, text }) => type === 'ran' && text === 'corosync');
  const stopsCorosync = ({ type, text }: Line): boolean => type === 'end' && /^stop (cluster|corosync)$/.test(text);
  return start !== -1 && lines.slice(start).some(stopsCorosync);
}
