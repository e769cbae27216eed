/** What is known of a node when somebody asks how it is. */
import type { Milliseconds } from '../lib/duration.ts';
import type { Obstacle } from '../messages/findings.ts';
import type { NextBoot } from '../reboot/next-boot.ts';
import type { Report, ReportedCluster } from '../report/report.ts';

export interface StatusView {
  readonly host: string;
  readonly bootId: string;
  /** The run in progress, else the last one, of whichever boot; undefined when none is known. */
  readonly report: Report | undefined;
  /** Whether there was a run in this boot cannot be read. */
  readonly isUnseen: boolean;
  /** When the report was written, on the monotonic clock; undefined when only its copy on disk is left. */
  readonly writtenAtMs: Milliseconds | undefined;
  /** Of a run in progress. */
  readonly running: { readonly pid: number; readonly sinceWritten: Milliseconds } | undefined;
  /** Undefined when systemd cannot be asked, or when it is a user's. */
  readonly bootUnit: BootUnit | undefined;
  readonly file: FileView;
  /** Whether systemd could be asked; if not, nothing is known of daemons and of the boot unit. */
  readonly sawSystemd: boolean;
  readonly daemons: readonly LiveDaemon[];
  /** Those that end once they have done their work, and have ended well. */
  readonly finished: readonly string[];
  /** What the daemons say of the cluster now; undefined when none of them says anything. */
  readonly cluster: ReportedCluster | undefined;
  /** The services that the file does not require. */
  readonly optional: readonly string[];
  readonly obstacles: readonly Obstacle[];
  /** Why a service has failed since a run that went well. */
  readonly fall?: { readonly reason: string; readonly remedy: string } | undefined;
  /** Only of a running cluster. */
  readonly nextBoot?: NextBoot | undefined;
  /** After `pcs cluster disable`. */
  readonly isDisabled?: boolean;
  /** What the last run of this boot missed or ended for, as it is now. Empty if muster cannot check that. */
  readonly rechecks: readonly Recheck[];
}

export interface Recheck {
  /** The prerequisite, if it is one. */
  readonly name?: string;
  readonly isResolved: boolean;
  /** One sentence with its subject. Empty if the words of the run are still true. */
  readonly fact: string;
  readonly hint?: string | undefined;
}

/** muster.service as systemd has it now. */
export interface BootUnit {
  readonly isInstalled: boolean;
  readonly isEnabled: boolean;
  /** systemd's ActiveState. */
  readonly active: string;
  /** A start of it runs, is queued, or follows by itself. */
  readonly isStarting: boolean;
  /** Of one that failed. */
  readonly failure: BootFailure | undefined;
}

export interface BootFailure {
  /** Undefined unless its main process exited with an error. */
  readonly exitStatus: number | undefined;
  /** Goes after its name: `failed (exit status 78)`. */
  readonly how: string;
  /** On the monotonic clock. */
  readonly at: Milliseconds;
}

export type FileView =
  | { readonly is: 'valid' }
  | { readonly is: 'missing'; readonly path: string }
  /** `problem`: how many there are, and the first with its place. */
  | { readonly is: 'invalid'; readonly problem: string };

/** A daemon as systemd has it now. */
export interface LiveDaemon {
  readonly unit: string;
  /** systemd's ActiveState: `active`, `inactive`, `failed`, ... */
  readonly active: string;
  /** systemd's UnitFileState: `enabled`, `disabled`, `masked`, ... */
  readonly enabled: string;
  /** Undefined when it could not be checked, or when it is not active. */
  readonly ready: boolean | undefined;
  readonly detail: string;
  /** What a unit that has failed has logged last. */
  readonly lastWords?: string;
}

export function needsReboot({ obstacles }: StatusView): Obstacle | undefined {
  return obstacles.find(({ code }) => code === 'lockspace-abandoned');
}

export function notWorking({ daemons, finished }: StatusView): LiveDaemon[] {
  return daemons.filter(daemon => !works(daemon) && !finished.includes(daemon.unit));
}

/** If muster could not check it, for example without root, systemd's state counts. */
export function works({ active, ready }: LiveDaemon): boolean {
  return active === 'active' && ready !== false;
}

/** True if it runs, but muster could not ask it, for example without root. */
export function isUnchecked({ ready, detail }: LiveDaemon): boolean {
  return ready === undefined && detail !== '';
}
