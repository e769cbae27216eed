import type { Identity } from '../engine/event.ts';
import type { Message } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import type { History } from '../report/history.ts';

/** The process that inspects this node, with its rights and its access to the machine. `Call` in src/cli is one. */
export interface Observer {
  readonly host: Omit<Ports, 'systemd'>;
  readonly system: { readonly userId: number; identity(): Identity };
  /** The systemd manager to talk to: that of the system, or the user's own. */
  readonly bus: 'system' | 'user';
  /** True for root, and for a user with their own systemd manager. Others can change nothing, and see less. */
  readonly isPrivileged: boolean;
  /** True if the caller uses the file that a boot reads. */
  readonly usesBootFile: boolean;
  /** The absolute path of `--config`, if that option was given. */
  readonly givenFile: string | undefined;
  /** The folder of the state file and the lock. */
  readonly runtime: string;
  readonly history: History;
  /** Prints a message under its code, to the journal as a warning. */
  readonly notice: (...message: Message) => void;
  /** Runs `work` with a connection to systemd that gives up soon, and then closes the connection. */
  withPortsToLook<T>(work: (ports: Ports) => Promise<T>): Promise<T>;
}
