import type { Config } from '../config/config.ts';
import type { RejoinGuard } from '../guard/rejoin-guard.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Diagnosis, Question, Remedy } from '../diagnose/evidence.ts';
import type { Obstacle } from '../plan/finding.ts';
import type { Ports } from '../ports.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import type { Emit } from './emitter.ts';
import type { Trigger } from './event.ts';
import type { Orders } from './orders.ts';
import type { Stop } from './stop.ts';
import type { UnitBoard } from './unit-board.ts';
import type { Wakeup } from './wakeup.ts';

/** Why a run does not wait for a prerequisite, and who asked for that. */
export interface LeftOut {
  readonly reason: string;
  /** Nobody: in a dry run, of what a real one would start first. */
  readonly by?: string;
}

/** How long a run of the boot may wait: see patience.ts. */
export interface Patience {
  /** systemd starts this run again if it was late or could not continue. */
  readonly beginsAgain: boolean;
  /** And has done so. */
  readonly isLater: boolean;
}

/** What every part of a run works with. */
export interface RunContext {
  /** Replaced when the file is read again before the gate; its services and stack stay the same. */
  config: Config;
  readonly ports: Ports;
  readonly examiner: Examiner;
  readonly emit: Emit;
  readonly stop: Stop;
  readonly board: UnitBoard;
  readonly wakeup: Wakeup;
  readonly dryRun: boolean;
  readonly trigger: Trigger;
  /** A corosync that is down below an active pacemaker is started. */
  readonly recover: boolean;
  /** Undefined where there is none: the user's own systemd manager. */
  readonly guard: RejoinGuard | undefined;
  /** The end of the pause after a crash; 0 if there is none. */
  pausedUntil: Milliseconds;
  /** What was read of the services before anything was waited for. */
  readonly facts: Map<string, UnitFacts>;
  /** By the wall clock. */
  readonly beganAt: Date;
  /** As the kernel writes it. */
  readonly bootId: string;
  readonly patience: Patience;
  readonly orders: Orders;
  /** The prerequisites that the run does not wait for, and why. They stay here for the whole run. */
  readonly leftOut: Map<string, LeftOut>;
  /** What this run has done so far, for how it ends. */
  readonly done: {
    /** Units requested by this run or found active by it: nothing more to say of them. */
    readonly handled: Set<string>;
    /** Units whose start this run has asked for, and that are not known to have failed. */
    readonly requested: Set<string>;
    /** Units that this run itself brought to active. */
    readonly started: Set<string>;
    /** Units that this run started and stopped again. */
    readonly stopped: Set<string>;
    /** How often this run has asked for the start of each unit. */
    readonly attempts: Map<string, number>;
    /** Units proved to work. */
    readonly ready: Set<string>;
  };
  /** Aborts when the run is over: ends every watch. */
  readonly over: AbortSignal;
}

/** Looks at the cluster when a run ends. It changes only the words of the result, so the caller hands it in. */
export interface Examiner {
  /** Why the stack did not come up. Rejects only on abort. */
  diagnose(
    ports: Ports,
    question: Question,
    signal: AbortSignal,
  ): Promise<{ readonly diagnosis: Diagnosis; readonly remedy: Remedy | undefined }>;
  /** What keeps the running `units` from their work. Never rejects. */
  findObstacles(units: readonly string[], ports: Ports, signal: AbortSignal): Promise<readonly Obstacle[]>;
}
