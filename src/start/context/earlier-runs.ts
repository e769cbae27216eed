/** Carries results from one run of muster.service to the next, so that a restart repeats no wait and no job. */
import { logError } from '../../lib/debug-log.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';

type Result =
  /** The time of an optional prerequisite is over. */
  | 'given-up'
  /** The deadline has come before the `timeout` of an optional prerequisite. */
  | 'cut-short'
  /** Somebody has run `muster skip` for a prerequisite. */
  | 'skipped'
  /** A run has created a job for a prerequisite. The id of the job precedes the name. */
  | 'own-job'
  /** A oneshot has had its turn, and has succeeded. */
  | 'finished'
  /** A unit has run and succeeded. systemd forgets that if no other unit refers to it. */
  | 'ran'
  /** The rejoin guard has let a run start corosync. */
  | 'admitted'
  /** A run has let corosync start, and it has not gone down since. */
  | 'requested'
  /** A run with `standby: clear` has requested pacemaker, and no run has checked it to the end. */
  | 'standby-due'
  /** Somebody has started the cluster while a failed run was ending. */
  | 'continued'
  /** Somebody has stopped the start of a required service before pacemaker, so the cluster waits for its next one. */
  | 'awaited-after-stop'
  /** Somebody has stopped a dispensable service itself and not just the cluster, and it has not run since. */
  | 'stopped-after-turn'
  /** muster's own stop of the stack has taken a service down, and it has not run since. */
  | 'rolled-back'
  /** A stop or conflict has reached a unit without a stop marker. The time follows its name. */
  | 'stopped-without-marker'
  /** A run has ended while a required service between the daemons was still starting. */
  | 'slow'
  /** A run has stopped a corosync that was running without pacemaker. */
  | 'stopped-alone'
  /** A service has failed all its attempts. */
  | 'failed'
  /** A service with `evenIfHeld` has failed before its turn, at which it gets new attempts. */
  | 'failed-early';

const path = `${musterRunFolder}/results`;
const handOverPath = `${path}.handed-over`;

/** Until `open` is called, as in a typed run, this knows only the present run and stores nothing. */
export class EarlierRuns {
  #files: Pick<FileSystemPort, 'write'> | undefined;
  #earlier = new Set<string>();
  readonly #added = new Set<string>();
  #isWriteQueued = false;
  #writing: Promise<void> = Promise.resolve();

  /** Only an automatic restart continues the earlier runs. Any start of muster.service continues what a typed run has left to it. */
  async open(files: Pick<FileSystemPort, 'read' | 'write' | 'remove'>, isRestart: boolean): Promise<void> {
    const [text, handedOver] = await Promise.all([path, handOverPath].map(name => files.read(name).catch(logError)));
    this.#files = files;
    if (text !== undefined && isRestart) this.#earlier = new Set(text.split('\n'));
    else if (text !== undefined) await files.remove(path).catch(logError);
    if (handedOver === undefined) return;

    for (const line of handedOver.split('\n')) this.#earlier.add(line);
    this.#queueWrite();
    await files.remove(handOverPath).catch(logError);
  }

  /** Lets muster.service take the corosync of a typed run for its own, so that it never leaves that corosync alone. */
  async handOver(files: Pick<FileSystemPort, 'write'>): Promise<void> {
    const lines = this.listRecorded('requested').map(unit => `requested ${unit}`);
    if (lines.length > 0) await files.write(handOverPath, lines.join('\n')).catch(logError);
  }

  have(result: Result, name: string): boolean {
    return this.#earlier.has(`${result} ${name}`);
  }

  list(result: Result): string[] {
    return listNames(result, [...this.#earlier]);
  }

  /** Unlike `list`, this also has the results of the present run. */
  listRecorded(result: Result): string[] {
    return listNames(result, [...this.#earlier, ...this.#added]);
  }

  /** Unlike `have`, this also knows the results of the present run. */
  isRecorded(result: Result, name: string): boolean {
    return this.have(result, name) || this.#added.has(`${result} ${name}`);
  }

  /** The result counts from the next run on. */
  record(result: Result, name: string): void {
    if (this.isRecorded(result, name)) return;
    this.#added.add(`${result} ${name}`);
    this.#queueWrite();
  }

  forget(result: Result, name: string): void {
    if (!this.isRecorded(result, name)) return;
    this.#earlier.delete(`${result} ${name}`);
    this.#added.delete(`${result} ${name}`);
    this.#queueWrite();
  }

  flush(): Promise<void> {
    return this.#writing;
  }

  #queueWrite(): void {
    if (this.#isWriteQueued) return;
    this.#isWriteQueued = true;
    this.#writing = this.#writing.then(() => this.#write());
  }

  async #write(): Promise<void> {
    this.#isWriteQueued = false;
    await this.#files?.write(path, [...this.#earlier, ...this.#added].join('\n')).catch(logError);
  }
}

function listNames(result: Result, lines: readonly string[]): string[] {
  const prefix = `${result} `;
  return lines.filter(line => line.startsWith(prefix)).map(line => line.slice(prefix.length));
}
