/** Lets a waiting boot use its file again after a change. */
import { oneLine } from '../config/diagnostic.ts';
import { defaultFile, dropInFolder, type LoadResult } from '../config/load-config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import type { SourceText } from '../config/source-text.ts';
import type { Orders } from '../engine/context.ts';
import { ignoreAbort, oneAtATime } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { count } from '../lib/text.ts';
import { complain, type Call } from '../cli/context.ts';
import { load } from './load.ts';

/** An editor or a copy may write the file in steps, and half of it may be valid too. */
const settles: Milliseconds = 5000;
const between: Milliseconds = 1000;

export class FileFollower {
  /** The valid file that the run was given last. Undefined until there is a new one. */
  taken: readonly SourceText[] | undefined;
  readonly #call: Call;
  #seen: string;

  /** `read`: the texts that the run has begun with. */
  constructor(call: Call, read: readonly SourceText[]) {
    this.#call = call;
    this.#seen = contentOf(read);
  }

  /** Returns the handler for SIGHUP, which reads the file at once. */
  rereader(orders: Orders): () => void {
    return oneAtATime(async () => this.#give(await load(this.#call), orders, false));
  }

  /** Watches the file and its drop-ins until `over`. */
  follow(orders: Orders, over: AbortSignal): void {
    const { givenFile, host } = this.#call;
    const changed = oneAtATime(async () => {
      const loaded = await this.#whenSettled(over).catch(ignoreAbort(over));
      if (loaded && !over.aborted) this.#give(loaded, orders, true);
    });
    const paths = givenFile === undefined ? [defaultFile, `${dropInFolder}/*`] : [givenFile];
    for (const path of paths) host.files.watch(path, changed, over, { mounts: false });
  }

  /** Undefined if the file is as it was. The content decides, because a watch may report changes that are none. */
  async #whenSettled(over: AbortSignal): Promise<LoadResult | undefined> {
    const { clock } = this.#call.host;
    let latest = { content: this.#seen, since: clock.now() };
    for (;;) {
      await clock.sleep(between, over);
      const loaded = await load(this.#call);
      const content = contentOf(loaded.sources);
      if (content === this.#seen) return undefined;
      if (content !== latest.content) latest = { content, since: clock.now() };
      else if (clock.now() - latest.since >= settles) return loaded;
    }
  }

  /** If the file is invalid, muster shows all problems and keeps the current settings. */
  #give({ config, diagnostics, sources }: LoadResult, orders: Orders, mayRestart: boolean): void {
    this.#seen = contentOf(sources);
    if (config) {
      this.taken = sources;
      orders.give({ is: 'reload', config, mayRestart });
      return;
    }
    complain(this.#call, printDiagnostics(diagnostics, sources));
    orders.give({
      is: 'keep',
      reason: `it has ${count(diagnostics.length, 'problem')}`,
      problems: diagnostics.map(oneLine),
    });
  }
}

function contentOf(sources: readonly SourceText[]): string {
  return JSON.stringify(sources.map(({ file, text }) => [file, text]));
}
