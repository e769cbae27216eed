/** What a cause is, and the parts that causes are made of. */
import type { Case, Evidence, OutputEvidence, Rerun, UnitEvidence } from '../cluster/evidence.ts';
import type { Why } from '../lib/why.ts';

/** One entry of the catalogue. `find` only reads the collected evidence. */
export interface Cause {
  /** Stable, kebab-case. */
  readonly code: string;
  /** What it can break: the cluster (corosync, pacemaker, sbd, qdevice, dlm), pcsd, or any unit. Only causes that fit the failed unit are tried. */
  readonly of: 'cluster' | 'pcsd' | 'any';
  readonly message: string;
  readonly why: string;
  /** The remedy. `{name}` is replaced by a word that `find` returns. */
  readonly todo: string;
  readonly rerun: Rerun;
  /** Undefined if this is not the cause. */
  readonly find: (evidence: Case) => Sign | undefined;
}

export interface Sign {
  /** The log line or unit state that proves the cause. */
  readonly seen: string;
  readonly words?: Readonly<Record<string, string>>;
}

// Functions that search the evidence. Each returns the line that proves a cause.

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

// Remedies that several causes share.

/** The log of the unit names the error. */
export function fixErrorIn(unit: string): string {
  return `find the error and fix it: journalctl -b -u ${unit} | tail -30`;
}

/** pacemaker names a daemon that failed for good only in a warning: `had fatal failure`. */
export const fixPacemakerError =
  'find the error and fix it: grep -e error -e crit -e fatal /var/log/pacemaker/pacemaker.log | tail -30';

export const addListenAddress =
  'configure the address or correct the setting; if the address appears late at boot, add an `address` prerequisite for it';

/** For a daemon that runs but does not answer. `ps` shows the state T for a stopped process. */
export function resumeOrFindLoad(processes: string): string {
  return `check its state: ps -o pid,stat,wchan:20,args ${processes}; if it is stopped (T), resume it: kill -CONT PID; otherwise check load and I/O: uptime; dmesg | tail`;
}
