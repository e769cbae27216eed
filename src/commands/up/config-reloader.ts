/** Reloads muster.yaml when it changes while muster.service still waits for prerequisites. */
import { defaultCorosyncConfPath } from '../../cluster/corosync-conf.ts';
import type { Config } from '../../config/config.ts';
import { formatDiagnosticLine } from '../../config/errors/diagnostic.ts';
import { formatConfigDiagnostics } from '../../config/errors/format-diagnostics.ts';
import { configFragmentFolder, defaultConfigPath, type LoadConfigResult } from '../../config/load/load-config.ts';
import type { ConfigFileText } from '../../config/yaml/source-text.ts';
import { coalesceCalls, ignoreAbort } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { AdminRequestQueue } from '../../start/context/admin-requests.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { loadCallerConfig } from '../shared/config-and-guard.ts';

/**
 * How long muster.yaml must stay unchanged before muster reloads it. An editor or `cp` may write it in steps, and half
 * a file may look valid.
 */
const settleTime: Milliseconds = 5000;
const pollInterval: Milliseconds = 1000;

type ReloadContext = Pick<CommandContext, 'givenFile' | 'system' | 'host' | 'printError'>;

interface ReadFile {
  readonly sources: readonly ConfigFileText[];
  /** It is undefined if the file is invalid. */
  readonly config?: Config | undefined;
}

export class ConfigFileReloader {
  /**
   * The texts of muster.yaml and its fragments at the last successful reload. It is undefined before the first reload.
   */
  reloadedSources: readonly ConfigFileText[] | undefined;
  readonly #context: ReloadContext;
  #lastContent: string;

  /** Changes are detected against what the run has read at its start. */
  constructor(context: ReloadContext, read: ReadFile) {
    this.#context = context;
    this.#lastContent = serialise(read);
  }

  /** Returns the handler for SIGHUP, which reloads muster.yaml at once. */
  createHangupHandler(requests: AdminRequestQueue): () => void {
    return coalesceCalls(async () => this.#passToRun(await loadCallerConfig(this.#context), requests));
  }

  /**
   * Watches muster.yaml and its fragments, and passes each change to the current run, until the signal `runEnded` aborts.
   */
  watch(requests: AdminRequestQueue, runEnded: AbortSignal): void {
    const { givenFile, host } = this.#context;
    const changed = coalesceCalls(async () => {
      const loaded = await this.#loadWhenSettled(runEnded).catch(ignoreAbort(runEnded));
      if (loaded && !runEnded.aborted) this.#passToRun(loaded, requests);
    });
    const paths = givenFile === undefined ? [defaultConfigPath, `${configFragmentFolder}/*`] : [givenFile];
    for (const path of [...paths, defaultCorosyncConfPath])
      host.files.watch(path, changed, runEnded, { mounts: false });
  }

  /**
   * Waits until muster.yaml has stopped changing, and returns it, or undefined if its content is the same as before.
   * File watchers also fire when nothing has changed.
   */
  async #loadWhenSettled(runEnded: AbortSignal): Promise<LoadConfigResult | undefined> {
    const { clock } = this.#context.host;
    let latest = { content: this.#lastContent, since: clock.now() };

    for (;;) {
      await clock.sleep(pollInterval, runEnded);
      const loaded = await loadCallerConfig(this.#context);
      const content = serialise(loaded);
      if (content === this.#lastContent) return undefined;
      if (content !== latest.content) latest = { content, since: clock.now() };
      else if (clock.now() - latest.since >= settleTime) return loaded;
    }
  }

  /**
   * Passes the reloaded muster.yaml to the current run. If it is invalid, muster shows all problems and keeps the
   * current settings.
   */
  #passToRun({ config, diagnostics, sources }: LoadConfigResult, requests: AdminRequestQueue): void {
    this.#lastContent = serialise({ sources, config });
    if (config) {
      this.reloadedSources = sources;
      requests.submit({ is: 'reload', config });
      return;
    }

    this.#context.printError(formatConfigDiagnostics(diagnostics, sources));
    requests.submit({
      is: 'keep',
      reason: `it has ${formatCount(diagnostics.length, 'problem')}`,
      problems: diagnostics.map(formatDiagnosticLine),
    });
  }
}

/**
 * A refused file is not among the sources, so only the services show that somebody has removed it. They also show a new
 * quorum device in corosync.conf.
 */
function serialise({ sources, config }: ReadFile): string {
  return JSON.stringify([config?.services.map(({ unit }) => unit), sources.map(({ file, text }) => [file, text])]);
}
