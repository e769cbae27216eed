/** The interfaces through which muster touches the real world. Their real implementations are in host/ and systemd/. */
import type { Milliseconds } from './lib/duration.ts';
import type { NetworkReasonCode } from './lib/reason-code.ts';
import type { Systemd } from './systemd/systemd.ts';

export interface Ports {
  readonly clock: Clock;
  readonly systemd: Systemd;
  readonly commands: Commands;
  readonly files: Files;
  readonly network: Network;
  /** Returns a random number in [0, 1). muster uses it only for jitter. */
  readonly random: () => number;
}

export interface Clock {
  /** Returns the monotonic milliseconds since the boot, which are the same for all processes. */
  now(): Milliseconds;
  /** Returns the time of the wall clock. Only reports use it, because it may jump. */
  wallTime(): Date;
  /** Resolves after `duration`; rejects with the signal's reason on abort and leaves no timer behind. */
  sleep(duration: Milliseconds, signal: AbortSignal): Promise<void>;
}

export interface CommandResult {
  /** The exit status, or undefined if the command did not exit by itself. The other fields then say why. */
  readonly exitCode: number | undefined;
  readonly signal: string | undefined;
  readonly timedOut: boolean;
  /** The reason why the command could not be started, such as `ENOENT` or `EACCES`. */
  readonly spawnError: string | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly timeout: Milliseconds;
  readonly signal: AbortSignal;
  /** The number of bytes to keep of each output stream, by default 1 MiB. The rest is read and dropped. */
  readonly maxOutput?: number;
  /**
   * True if the command runs as a unit of its own, outside the sandbox of the boot unit. This is for the
   * administrator's programs, and for those that must do more than read. Without a sandbox it makes no difference.
   */
  readonly outside?: boolean;
}

export interface Commands {
  /**
   * Runs argv without a shell, in its own process group. The whole group is killed at the timeout or on abort. Throws
   * only on abort.
   */
  run(argv: readonly string[], options: CommandOptions): Promise<CommandResult>;
  /**
   * Runs a command and calls `line` for each line of its stdout and stderr. Resolves with how it ended, also when
   * `signal` aborts. Never throws.
   */
  follow(argv: readonly string[], line: (text: string) => void, signal: AbortSignal): Promise<string>;
}

export type FileType = 'file' | 'directory' | 'symlink' | 'socket' | 'fifo' | 'block' | 'character';

export interface FileEntry {
  readonly type: FileType;
  /** The user id of the owner. */
  readonly owner: number;
  /** The permission bits, including the sticky and set-id bits, as in `0o1777`. */
  readonly mode: number;
  /** The target of a symlink as it is written in the link, or undefined for any other type. */
  readonly target: string | undefined;
  /** The time of the wall clock at which the content last changed. */
  readonly modifiedAt: Milliseconds;
  /**
   * The time at which the file was created or changed in any way. It can be later than `modifiedAt`, because files of
   * packages keep the time of their build.
   */
  readonly changedAt: Milliseconds;
}

/** The space of a file system in bytes. As in df, it leaves out what is reserved for root. */
export interface Space {
  readonly free: number;
  readonly size: number;
  /** False if no further file can be created, however much is free. */
  readonly hasInodes: boolean;
}

/** Paths are absolute. A missing path is no error and gives undefined. Any other error of the system is thrown. */
export interface Files {
  /** Reads at most `limit` bytes, by default 1 MiB. It decodes them as UTF-8 unless `decode` is given. */
  read(path: string, limit?: number, decode?: (bytes: Buffer) => string): Promise<string | undefined>;
  /** Returns the type of the file, following links. */
  type(path: string): Promise<FileType | undefined>;
  /** Returns the names in a folder, unsorted. */
  list(path: string): Promise<readonly string[] | undefined>;
  /** Describes the entry at `path` itself, without following a link. */
  entry(path: string): Promise<FileEntry | undefined>;
  /** Returns the space of the file system that holds `path`. */
  space(path: string): Promise<Space | undefined>;
  /** Returns the SHA-256 of a plain file in hex, and its permission bits. Throws for any other type. */
  digest(path: string): Promise<{ readonly sha256: string; readonly mode: number } | undefined>;
  /** Returns the path with all symbolic links resolved. */
  realPath(path: string): Promise<string | undefined>;
  /**
   * Calls back at first, and whenever `path` may have been created, removed, replaced, written or given other
   * permissions, until abort. The folders above may be missing or replaced. It may call too often, but never too seldom
   * on a file system that reports its events. A last name `*` stands for all names in its folder. `mounts: false` saves
   * the process that watches mounts. It is for muster's own folders, because nothing is mounted over them.
   */
  watch(path: string, changed: () => void, signal: AbortSignal, options?: { readonly mounts: false }): void;
  /** Calls back whenever something may have been mounted, remounted or unmounted anywhere, until abort. */
  watchMounts(changed: () => void, signal: AbortSignal): void;
  /**
   * Replaces a file as a whole: a reader, a crash and a power cut meet the old content or the new one. It is on the
   * disk when this resolves. Creates the folders above, readable by all. Default mode: 0644.
   */
  write(path: string, text: string, mode?: number): Promise<void>;
  /** Works like `write`, with the content of another file. */
  copy(from: string, to: string, mode: number): Promise<void>;
  remove(path: string): Promise<void>;
  /** Removes a folder if it is empty, and otherwise leaves it. */
  removeFolder(path: string): Promise<void>;
  /** Flushes a folder, so that the links that other programs have made in it are on the disk. */
  syncFolder(path: string): Promise<void>;
}

export interface NetworkFailure {
  /** The reason in words, for people. */
  readonly reason: string;
  /**
   * The reason as a code, if any decision depends on it. With several addresses, one refusal is enough for `refused`.
   * Any other code must be true of all addresses.
   */
  readonly reasonCode?: NetworkReasonCode | undefined;
}

export type Connection =
  { readonly open: true; readonly address: string } | ({ readonly open: false } & NetworkFailure);

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

export interface HttpRequest {
  /** An `http:` or `https:` URL. A user and password in it are sent as `Authorization`. */
  readonly url: string;
  /** The method, by default GET. No request has a body. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The only authorities to trust, as PEM text. Without it, those of the system apply. */
  readonly ca: string | undefined;
  /** True if the body is needed. Otherwise the body stays empty, and the request ends as soon as the status arrives. */
  readonly wantsBody: boolean;
}

export type CertificateProblem = 'untrusted' | 'not-yet-valid' | 'expired' | 'other-name';

export interface HttpFailure extends NetworkFailure {
  /** The problem of the server's certificate, if that caused the failure. */
  readonly certificate?: CertificateProblem;
}

export type RecordType = 'A' | 'AAAA' | 'CNAME' | 'MX' | 'NS' | 'PTR' | 'SRV' | 'TXT';

export interface NameQuery {
  readonly name: string;
  /** The type of record. Without it, the query asks for addresses of both families. */
  readonly type: RecordType | undefined;
  /**
   * The name server, as in `10.0.0.53:53` or `[fd00::53]:53`. Without it, the system's resolver answers, which for
   * addresses is getaddrinfo.
   */
  readonly server: string | undefined;
}

/**
 * The records that were found, or the reason why there are none. A record that is not an address comes as free-form
 * text.
 */
export type NameAnswer = { readonly answers: readonly string[] } | NetworkFailure;

export interface Network {
  /** Opens a TCP or unix connection and closes it again. All addresses of a name are tried. Throws only on abort. */
  connect(
    target: { readonly host: string; readonly port: number } | { readonly path: string },
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<Connection>;
  /**
   * Sends an empty UDP datagram to an address, and says how that failed: `refused` if nobody listens, and `silent` if
   * nothing comes back. With `every`, it sends more of them until the timeout. Throws only on abort.
   */
  knock(
    target: { readonly address: string; readonly port: number; readonly every?: Milliseconds },
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<NetworkFailure>;
  /**
   * Sends a GET over HTTP on a unix socket, or over TLS to a local port without verifying the certificate. A string is
   * the reason for a failure. Throws only on abort.
   */
  getLocal(
    target: { readonly socket: string } | { readonly tlsPort: number; readonly host: string },
    path: string,
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<Pick<HttpAnswer, 'status'> | string>;
  /**
   * Sends one request and reads at most 1 MiB of the body. It verifies certificates and follows no redirects. Throws
   * only on abort.
   */
  get(request: HttpRequest, timeout: Milliseconds, signal: AbortSignal): Promise<HttpAnswer | HttpFailure>;
  /** Looks up a name. Throws only on abort. */
  resolve(query: NameQuery, timeout: Milliseconds, signal: AbortSignal): Promise<NameAnswer>;
}

/** The files that this process runs from, which are also the files that an installation copies. */
export type Program =
  /** muster runs as one executable file that needs nothing else. */
  | { readonly form: 'executable'; readonly executable: string }
  /** muster runs as one bundled file, on a separate Node binary. */
  | { readonly form: 'bundle'; readonly bundle: string; readonly runtime: string }
  /** muster runs from its source, which cannot be installed. */
  | { readonly form: 'source' };
