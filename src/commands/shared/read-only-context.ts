import type { MessageCodeAndValues } from '../../lib/messages/catalogue.ts';
import type { RunHistoryStore } from '../../report/history/store.ts';
import type { RunIdentity } from '../../start/events/run-event.ts';
import type { Ports } from '../../system/ports.ts';

/** What a verb that only reads, such as `muster status`, needs from its process: rights, options and ports. */
export interface ReadOnlyCommandContext {
  readonly host: Omit<Ports, 'systemd'>;
  readonly system: { readonly userId: number; identity(): RunIdentity };
  /** The systemd manager to talk to: that of the system, or the user's own. */
  readonly bus: 'system' | 'user';
  /** True for root, and for a user with their own systemd manager. Others can change nothing, and see less. */
  readonly isPrivileged: boolean;
  /**
   * True if the command reads /etc/muster/muster.yaml, as a boot does, because neither `--config` nor `--user` was
   * given.
   */
  readonly usesBootFile: boolean;
  /** The absolute path of `--config`, if that option was given. */
  readonly givenFile: string | undefined;
  /** The folder of the state file and the lock. */
  readonly runtime: string;
  readonly history: RunHistoryStore;
  /** Prints a message with its code on stderr. In the journal it gets the priority `warning`. */
  readonly notice: (...message: MessageCodeAndValues) => void;
  /**
   * Runs `work` with a connection to systemd, and then closes the connection. It waits only 5 seconds for systemd to
   * answer.
   */
  withReadOnlyPorts<T>(work: (ports: Ports) => Promise<T>): Promise<T>;
}
