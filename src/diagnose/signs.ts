/** Functions that search the evidence. Each returns the line that proves a cause. */
import type { Cause, Sign } from './cause.ts';
import type { Why } from '../lib/why.ts';
import type { Evidence, OutputEvidence, UnitEvidence } from './evidence.ts';

type Find = Cause['find'];

/** The last matching line in the log of a unit. Named groups become words. */
export function logged(unit: string, pattern: RegExp): Find {
  return evidence => lastMatch(unitOf(evidence, unit)?.log ?? [], pattern, `${unit}: `);
}

/** Like `logged` for corosync, and also the output of `corosync -t`, which is in the reason of the run. */
export function corosyncSays(pattern: RegExp): Find {
  return anyOf(logged('corosync.service', pattern), ({ reason }) => lastMatch([reason], pattern, ''));
}

export function endsFor(...whys: readonly Why[]): Find {
  return ({ why, reason }) => (why !== undefined && whys.includes(why) ? { seen: reason } : undefined);
}

export const withoutQuorum = endsFor('not-quorate', 'waits-for-all', 'not-member');

/** This node and its peers do not form one cluster. */
export const notTogether = anyOf(withoutQuorum, endsFor('pending', 'no-dc', 'offline', 'unclean'));

export function printed(tool: string, pattern: RegExp): Find {
  return evidence => lastMatch(outputOf(evidence, tool)?.lines ?? [], pattern, `${tool}: `);
}

/** The last matching line of the kernel. With auditd, they are in its log. */
export function kernelSays(pattern: RegExp): Find {
  return ({ outputs }) => {
    const logs = outputs.filter(({ command }) => /^(?:journalctl|ausearch) /.test(command));
    return lastMatch(
      logs.flatMap(({ lines }) => lines),
      pattern,
      'kernel: ',
    );
  };
}

/** The run ended because of this unit. */
export function isCulprit(unit: string): Find {
  return ({ culprit }) => (culprit === unit ? { seen: `${unit} decided` } : undefined);
}

/** The unit that made the run end is in such a state. */
export function culpritIs(test: (unit: UnitEvidence) => string | false): Find {
  return ({ culprit, units }) => {
    const unit = units.find(each => each.unit === culprit);
    const seen = unit !== undefined && test(unit);
    return seen === false ? undefined : { seen: `${culprit} ${seen}`, words: { unit: culprit } };
  };
}

export function isUp(unit: string): Find {
  return evidence => (unitOf(evidence, unit)?.activeState === 'active' ? { seen: `${unit}: active` } : undefined);
}

/** A line in the log of the unit that made the run end. */
export function culpritSays(pattern: RegExp): Find {
  return evidence => {
    const sign = logged(evidence.culprit, pattern)(evidence);
    return sign && { ...sign, words: { unit: evidence.culprit, ...sign.words } };
  };
}

export const hitStartLimit = culpritSays(/Start request repeated too quickly/);

export function anyOf(...finds: readonly Find[]): Find {
  return evidence => {
    for (const find of finds) {
      const sign = find(evidence);
      if (sign) return sign;
    }
    return undefined;
  };
}

/** The result of `find`, unless `other` finds something too. */
export function unless(other: Find, find: Find): Find {
  return evidence => (other(evidence) ? undefined : find(evidence));
}

/** The last result, if all find something. */
export function allOf(...finds: readonly [Find, ...Find[]]): Find {
  return evidence => {
    const signs = finds.map(find => find(evidence));
    return signs.every(sign => sign !== undefined) ? signs.at(-1) : undefined;
  };
}

export function unitOf({ units }: Evidence, unit: string): UnitEvidence | undefined {
  return units.find(each => each.unit === unit);
}

export function outputOf({ outputs }: Evidence, tool: string): OutputEvidence | undefined {
  return outputs.find(({ command }) => command.startsWith(tool));
}

function lastMatch(lines: readonly string[], pattern: RegExp, from: string): Sign | undefined {
  for (const line of lines.toReversed()) {
    const match = pattern.exec(line);
    if (match) return { seen: `${from}${line.trim()}`, words: { ...match.groups } };
  }
  return undefined;
}
