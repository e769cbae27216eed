/** Keeps the muster.yaml that `muster init` writes short, even for a cluster with hundreds of file systems. */
import { formatCount, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { maxGlobMatches } from '../../prerequisites/shared/path-pattern.ts';
import {
  describeProposalTarget,
  getProposalKey,
  proposedTimeoutsMs,
  toPrerequisiteName,
  type ProposedConfigSection,
  type ProposedPrerequisite,
} from './proposal.ts';

/** muster shortens a section of the file that has more entries than this. */
const maxEntries = 12;

export interface OmittedPrerequisite {
  readonly thing: string;
  /**
   * Why `muster init` does not wait for the thing, such as `it is disabled`. The text completes the sentence `X is left
   * out, because …`.
   */
  readonly because: string;
}

/**
 * Returns the comments for muster.yaml that say what `muster init` left out and why. Things with the same reason share
 * one comment.
 */
export function describeOmittedPrerequisites(all: readonly OmittedPrerequisite[]): string[] {
  return Array.from(
    Map.groupBy(all, ({ because }) => because),
    ([because, alike]) => {
      const things = [...new Set(alike.map(({ thing }) => thing))];
      const subject = things.length === 1 ? things.join() : `Each of ${joinNames(things, maxListedNames)}`;
      return `${subject} is left out, because ${because}.`;
    },
  );
}

/**
 * Shortens a section of muster.yaml that has more than `maxEntries` prerequisites. Similar devices merge into one
 * wildcard entry with `count:`. Optional entries beyond the maximum are dropped and named in a comment.
 */
export function shortenConfigSection(part: ProposedConfigSection): ProposedConfigSection {
  const unique = withoutRepeats(part.proposals);
  if (unique.length <= maxEntries) return { ...part, proposals: unique };

  const devices = unique.filter(({ fields }) => 'device' in fields);
  const others = unique.filter(({ fields }) => !('device' in fields));
  const all = [...mergeIntoPatterns(devices), ...others];
  const kept = all.filter(({ limit }, place) => place < maxEntries || limit === proposedTimeoutsMs.required);
  const because = 'this file has to stay short; add it if the cluster needs it';
  const dropped = all
    .filter(proposal => !kept.includes(proposal))
    .map(proposal => ({ thing: describeProposalTarget(proposal), because }));
  return { ...part, proposals: kept, remarks: [...(part.remarks ?? []), ...describeOmittedPrerequisites(dropped)] };
}

/** Removes duplicates among the proposed prerequisites, and keeps the one with the longest timeout. */
function withoutRepeats(proposals: readonly ProposedPrerequisite[]): ProposedPrerequisite[] {
  const alike = [...Map.groupBy(proposals, getProposalKey).values()];
  return alike.map(same => same.reduce((longest, other) => (other.limit > longest.limit ? other : longest)));
}

function mergeIntoPatterns(devices: readonly ProposedPrerequisite[]): ProposedPrerequisite[] {
  const groups = Map.groupBy(
    devices,
    proposal => `${proposal.limit} ${getDeviceFamily(describeProposalTarget(proposal))}`,
  );
  return [...groups.values()].flatMap(group => {
    const [first] = group;
    if (first === undefined || group.length === 1) return group;
    const device = patternFor(group.map(describeProposalTarget));
    const fields = { device, count: Math.min(group.length, maxGlobMatches) };
    const reason = `${formatCount(group.length, 'device')}, such as ${first.reason}`;
    return [
      {
        name: toPrerequisiteName(device.replace(/^\/dev\/(disk\/)?/, ''), 'disks'),
        fields,
        limit: first.limit,
        reason,
      },
    ];
  });
}

/**
 * Returns a key that groups device paths by their folder under /dev and their depth, so that one wildcard pattern can
 * cover each group.
 */
function getDeviceFamily(path: string): string {
  const folder = /^\/dev\/(disk\/[^/]+|mapper)\//.exec(path)?.[1] ?? '';
  return `${folder} ${path.split('/').length}`;
}

/**
 * Returns one wildcard pattern that covers all the paths, such as `/dev/mapper/lun*` for `/dev/mapper/lun1` and
 * `/dev/mapper/lun2`.
 */
function patternFor(paths: readonly string[]): string {
  const split = paths.map(path => path.split('/'));
  const partAt = (depth: number): string => {
    const names = split.map(parts => parts[depth] ?? '').sort();
    const [first = '', last = ''] = [names[0], names.at(-1)];
    if (first === last) return first;
    let length = 0;
    while (first[length] === last[length]) length += 1;
    return `${first.slice(0, length)}*`;
  };
  return (split[0] ?? []).map((_, depth) => partAt(depth)).join('/');
}
