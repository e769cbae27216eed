/** Says where a start script starts the daemons, how to switch that off, and how to switch it on again. */
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { shellLine, shellQuote } from '../../lib/text/shell-quote.ts';
import { quoteForMessage, replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { getCrontabOwner } from './cron.ts';
import type { ClusterStartScript } from './search.ts';
import type { ScriptLocation, TracedScriptAction } from './trace.ts';

interface Edit {
  readonly place: ScriptLocation;
  /** True if the same command also starts units that are not of the cluster. */
  readonly isShared: boolean;
  /** The outermost call in the same file, such as the line of a unit. */
  readonly within: ScriptLocation | undefined;
}

const unique = (texts: readonly string[]): string[] => [...new Set(texts)];
const listStarts = ({ actions }: ClusterStartScript): TracedScriptAction[] => actions.filter(({ daemon }) => daemon);
const listStops = ({ actions }: ClusterStartScript): ScriptLocation[] =>
  actions.flatMap(({ isStop, stack }) => (isStop ? stack.slice(-1) : []));

/** A semicolon in a file's name must not begin another step of the remedy. */
function describePlaces(places: readonly ScriptLocation[]): string {
  return joinNames(
    unique(places.map(({ file, line }) => `${replaceControlCharacters(file).replaceAll(/[;:] /g, '? ')}:${line}`)),
    maxListedNames,
  );
}

export function describeStartScript(starter: ClusterStartScript): string {
  const starts = listStarts(starter);
  const daemons = joinNames(unique(starts.flatMap(({ daemon }) => daemon ?? [])));
  return `${replaceControlCharacters(starter.name)} starts ${daemons} at ${describePlaces(starts.flatMap(({ stack }) => stack.slice(-1)))}`;
}

/** Never advises `disable --now`, because the ExecStop= of such a unit may stop the cluster. */
export function adviseDisablingStartScript(starter: ClusterStartScript): string {
  if (starter.toDisable.length > 0)
    return `switch the script off without a stop, which may stop the cluster too: systemctl disable ${shellLine(starter.toDisable)}`;

  const edits = planEdits(starter);
  const steps = [...Map.groupBy(edits, instructionFor)].map(
    ([instruction, alike]) =>
      `${instruction} ${describePlaces(alike.map(({ place }) => place))}${commandFor(alike[0])}`,
  );
  const stops = listStops(starter);
  if (stops.length > 0)
    steps.push(
      `also take out what stops or disables the cluster at ${describePlaces(stops)}, because nothing would start it again`,
    );
  if (edits.some(({ within }) => within?.syntax === 'unit')) steps.push('reload the units: systemctl daemon-reload');
  const endsWithOtherWork = starter.actions.at(-1)?.daemon === undefined;
  if (endsWithOtherWork || edits.some(({ place }) => ['shell', 'python'].includes(place.syntax)))
    steps.push('if later commands there need the cluster, move them to a unit with After=pacemaker.service');
  return steps.join('; ');
}

export function adviseEnablingStartScript(starter: ClusterStartScript): string {
  if (starter.toDisable.length > 0)
    return `switch your start script on again: systemctl enable ${shellLine(starter.toDisable)}`;
  const places = [...planEdits(starter).map(({ place }) => place), ...listStops(starter)];
  return `switch your start script on again at ${describePlaces(places)}`;
}

/** Finds for each start the outermost call that does no other work. One edit there also ends the script's own waiting. */
function planEdits(starter: ClusterStartScript): Edit[] {
  const working = new Set(starter.actions.flatMap(({ daemon, stack }) => (daemon ? [] : stack)));
  return listStarts(starter).flatMap(({ stack }) => {
    const candidates = stack.filter(call => call.word !== '' && !working.has(call));
    const keepsScript = starter.mustKeepRunning && stack[0]?.word === 'ExecStart';
    const place = candidates.at(keepsScript ? -1 : 0) ?? stack.at(-1);
    if (!place) return [];
    return [{ place, isShared: working.has(place), within: stack.find(({ file }) => file === place.file) }];
  });
}

/** A comment in place of a command would leave a loop, an `if` or a service empty, which is an error. `true` does not. */
function instructionFor({ place: { syntax, word }, isShared }: Edit): string {
  if (isShared) return 'keep a copy of the file, and remove only the start of the cluster at';
  if (syntax === 'python') return 'keep a copy of the file, and write `pass` in place of the start at';
  if (syntax === 'cron') return 'comment out the job at';
  if (syntax === 'shell') return `put the word \`true\` before ${quoteForMessage(word)} at`;
  return word === 'ExecStart' ? 'put `/bin/true` before the command at' : `comment out the whole ${word}= at`;
}

/** cron notices a change to a user's table only through crontab. */
function commandFor(edit: Edit | undefined): string {
  const owner = getCrontabOwner(edit?.place.file ?? '');
  return owner === undefined ? '' : `, with \`crontab -e -u ${shellQuote(replaceControlCharacters(owner))}\``;
}
