/** Finds what has changed between two runs, apart from their durations. */
import { formatCount, formatTimes } from '../../lib/text/phrasing.ts';
import type { Report, ReportedPrerequisite, ReportedService } from '../json-report.ts';
import { formatOutcomeLabel } from '../phrases/outcome.ts';
import { formatPrerequisiteState } from '../phrases/states.ts';
import { dropEmpty } from '../text/layout.ts';

/** A change between two runs that is not a duration, such as a new prerequisite or another outcome. */
export interface RunDifference {
  readonly change: 'new' | 'gone' | 'changed';
  readonly what: 'run' | 'prerequisite' | 'service' | 'finding';
  /**
   * The name of the prerequisite or unit, or the code of the finding. For a run it is the key that differs: `outcome`,
   * `trigger`, `version` or `host`.
   */
  readonly name: string;
  readonly detail: string;
}

/** Says how the outcome of a run and the state of a prerequisite are called. */
interface Wording {
  readonly outcome: (report: Report) => string;
  readonly state: (prerequisite: ReportedPrerequisite) => string;
}

/** The JSON has codes, and the text has an administrator's words for them. */
export const machineReadableWording: Wording = { outcome: ({ outcome }) => outcome ?? '', state: ({ state }) => state };
export const humanReadableWording: Wording = { outcome: formatOutcomeLabel, state: formatPrerequisiteState };

export function listRunDifferences(now: Report, before: Report, { outcome, state }: Wording): RunDifference[] {
  /**
   * Lists the prerequisites, services or other items that are new, changed or gone since the earlier run. For an item
   * in both runs, the callback `changes` describes the differences.
   */
  function diffItems<Item>(
    what: RunDifference['what'],
    listItems: (report: Report) => (readonly [name: string, detail: string, item: Item])[],
    changes: (now: Item, before: Item) => string[] = () => [],
  ): RunDifference[] {
    const earlier = new Map(listItems(before).map(([name, , item]) => [name, item]));
    const names = new Set(listItems(now).map(([name]) => name));
    const gone = listItems(before).filter(([name]) => !names.has(name));

    const others = listItems(now).flatMap(([name, detail, item]): RunDifference[] => {
      const old = earlier.get(name);
      if (old === undefined) return [{ change: 'new', what, name, detail }];
      return changes(item, old).map(detail => ({ change: 'changed', what, name, detail }));
    });
    return [...others, ...gone.map(([name, detail]): RunDifference => ({ change: 'gone', what, name, detail }))];
  }

  const keys = ['trigger', 'version', 'host'] as const;
  return [
    ...diffItems('run', run => [['outcome', '', outcome(run)]], describeChange),
    ...diffItems('run', run => keys.map(key => [key, '', run[key]]), describeChange),
    ...diffItems(
      'prerequisite',
      run =>
        run.prerequisites.map(prerequisite => [
          prerequisite.name,
          `${prerequisite.text}: ${state(prerequisite)}`,
          prerequisite,
        ]),
      (prerequisite, old) => diffPrerequisite(prerequisite, old, state),
    ),
    ...diffItems('service', run => run.services.map(service => [service.unit, service.state, service]), diffService),
    ...diffItems('finding', run =>
      run.findings.map(finding => [`${finding.code}: ${finding.message}`, finding.severity, finding]),
    ),
  ];
}

function diffPrerequisite(now: ReportedPrerequisite, before: ReportedPrerequisite, state: Wording['state']): string[] {
  const need = now.required !== before.required && (now.required ? 'now required' : 'no longer required');
  const losses = now.lost !== before.lost && `lost ${formatTimes(now.lost)}, before ${before.lost}`;
  return dropEmpty(
    ...describeChange(now.text, before.text),
    need,
    ...describeChange(state(now), state(before)),
    losses,
  );
}

function diffService(now: ReportedService, before: ReportedService): string[] {
  const [starts, earlier] = [now.attempts.length, before.attempts.length];
  const attempts =
    starts !== earlier && starts + earlier >= 2 && `${formatCount(starts, 'attempt')}, before ${earlier}`;
  const how = ({ foundActive }: ReportedService) => (foundActive ? 'found running' : 'not found running');
  return dropEmpty(...describeChange(now.state, before.state), ...describeChange(how(now), how(before)), attempts);
}

function describeChange(now: string, before: string): string[] {
  return now === before ? [] : [`${now}, before ${before}`];
}
