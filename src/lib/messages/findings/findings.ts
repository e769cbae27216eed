/** Defines and explains the findings: problems of the node or of muster.yaml that `muster plan` and runs report. */
import { configFileFindings } from './config-file.ts';
import type { FindingSeverity } from './entry.ts';
import { nextBootFindings } from './next-boot.ts';
import { nodeSetupFindings } from './node-setup.ts';
import { runFindings } from './run.ts';
import { runningClusterFindings } from './running-cluster.ts';

/** The codes whose entry lists this severity. */
type CodeWith<Wanted extends FindingSeverity> = {
  [Code in FindingCode]: Wanted extends (typeof findingCatalogue)[Code]['severities'][number] ? Code : never;
}[FindingCode];

export type WarningCode = CodeWith<'warning'>;

/** A problem of this node or its file. Its code is stable, and its severity is one that its entry lists. */
export type Finding = FindingText &
  { [Level in FindingSeverity]: { readonly code: CodeWith<Level>; readonly severity: Level } }[FindingSeverity];

interface FindingText {
  readonly message: string;
  readonly remedy: string;
  /** The prerequisite that this problem makes impossible to meet at boot, even if it is met now. */
  readonly prerequisite?: string;
}

export type FindingCode = keyof typeof findingCatalogue;

/**
 * A problem that keeps a running cluster from doing its work. `muster status` and reports name it in their first line,
 * after `READY, but`.
 */
export type ClusterObstacle = Finding & {
  /** The words that follow `READY, but` in the first line of `muster status` or of a report. */
  readonly effect: string;
  /** True if this problem keeps pacemaker's resources from starting. */
  readonly blocks: boolean;
  /**
   * The ids of the pacemaker resources that cannot run on any node because of this problem. Resources that merely
   * depend on them are not listed.
   */
  readonly resources?: readonly string[];
  /** The resources that this node could not take over, each followed by the ids of its groups and clones. */
  readonly notHere?: readonly (readonly string[])[];
  /** Likewise the resources that serve on no node: they are stopped or blocked, or lack their primary. */
  readonly unserved?: readonly (readonly string[])[];
  /** The main command of the remedy, for the one-line output of monitoring, which has no room for all steps. */
  readonly command?: string;
};

/**
 * Explains every problem that `muster plan` or a run can find on the node, by code. A new finding needs an entry in one
 * of these topics, because the type {@link FindingCode} is derived from these keys.
 */
export const findingCatalogue = {
  ...configFileFindings,
  ...nodeSetupFindings,
  ...runFindings,
  ...nextBootFindings,
  ...runningClusterFindings,
};
