/** Everything of the real world that muster touches. The real ports are in host/ and systemd/. */
import type { Milliseconds } from './lib/duration.ts';
import type { NetworkReasonCode } from './lib/reason-code.ts';
import type { Systemd } from './systemd/systemd.ts';

export interface Ports {
  readonly clock: Clock;
  readonly systemd: Systemd;
  readonly commands: Commands;
  readonly files: Files;
  readonly network: Network;
  /** A number in [0, 1), for jitter only. */
  readonly random: () => number;
}

export interface Clock {
  /** Monotonic milliseconds since the boot, the same for all processes. */
  now(): Milliseconds;
  /** The wall clock, for reports only: it may jump. */
  wallTime(): Date;
  /** Resolves after `duration`; rejects with the signal's reason on abort and leaves no timer behind. */
  sleep(duration: Milliseconds, signal: AbortSignal): Promise<void>;
}

export interface CommandResult {
  /** Undefined when it did not exit by itself: see the other fields. */
  readonly exitCode: number | undefined;
  readonly signal: string | undefined;
  readonly timedOut: boolean;
  /** Why it could not be started (`ENOENT`, `EACCES`), else undefined. */
  readonly spawnError: string | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly timeout: Milliseconds;
  readonly signal: AbortSignal;
  /** Bytes kept of each output stream; the rest is read and dropped. Default 1 MiB. */
  readonly maxOutput?: number;
  /**
   * Outside of the sandbox that the boot unit puts muster in, as a unit of its own: for the administrator's programs, and those that
   * need more than to read. Without a sandbox it is no different.
   */
  readonly outside?: boolean;
}

export interface Commands {
  /** Runs argv without a shell, in its own process group, all of which is killed at the timeout or on abort. Never throws but on abort. */
  run(argv: readonly string[], options: CommandOptions): Promise<CommandResult>;
  /** Runs a command whose output lines, complaints among them, are events; resolves with how it ended, or when `signal` aborts. Never throws. */
  follow(argv: readonly string[], line: (text: string) => void, signal: AbortSignal): Promise<string>;
}

export type FileType = 'file' | 'directory' | 'symlink' | 'socket' | 'fifo' | 'block' | 'character';

export interface FileEntry {
  readonly type: FileType;
  /** The user id of the owner. */
  readonly owner: number;
  /** Permission bits with sticky and set-id bits: `0o1777`. */
  readonly mode: number;
  /** Where a symlink points, as written in it; undefined for anything else. */
  readonly target: string | undefined;
  /** When its content changed last, on the wall clock. */
  readonly modifiedAt: Milliseconds;
  /** When it was put there or changed in any way, whatever time its content claims: files of packages are as old as their build. */
  readonly changedAt: Milliseconds;
}

/** In bytes, as df shows it: without what is reserved for root. */
export interface Space {
  readonly free: number;
  readonly size: number;
  /** False if no further file can be created, however much is free. */
  readonly hasInodes: boolean;
}

/** Paths are absolute. A missing path is no error and gives undefined. Any other error of the system is thrown. */
export interface Files {
  /** At most `limit` bytes (default 1 MiB), read as UTF-8 unless `decode` knows better. */
  read(path: string, limit?: number, decode?: (bytes: Buffer) => string): Promise<string | undefined>;
  /** Follows links. */
  type(path: string): Promise<FileType | undefined>;
  /** The names in a folder, unsorted. */
  list(path: string): Promise<readonly string[] | undefined>;
  /** What is at `path` itself: a link is not followed. */
  entry(path: string): Promise<FileEntry | undefined>;
  /** Of the file system that holds `path`. */
  space(path: string): Promise<Space | undefined>;
  /** The SHA-256 of a plain file in hex, and its permission bits. Throws for any other type. */
  digest(path: string): Promise<{ readonly sha256: string; readonly mode: number } | undefined>;
  /** The path without any symbolic link. */
  realPath(path: string): Promise<string | undefined>;
  /**
   * Calls back at first, and whenever `path` may have been created, removed, replaced, written or given other
   * permissions, until abort. The folders above may be missing or replaced. It may call too often, but never too seldom
   * on a file system that reports its events. A last name `*` stands for all names in its folder. `mounts: false` is
   * for muster's own folders: nothing is mounted over them, and it takes a process to hear of mounts.
   */
  watch(path: string, changed: () => void, signal: AbortSignal, options?: { readonly mounts: false }): void;
  /** Calls back whenever something may have been mounted, remounted or unmounted anywhere, until abort. */
  watchMounts(changed: () => void, signal: AbortSignal): void;
  /**
   * Replaces a file as a whole: a reader, a crash and a power cut meet the old content or the new one. It is on the
   * disk when this resolves. Creates the folders above, readable by all. Default mode: 0644.
   */
  write(path: string, text: string, mode?: number): Promise<void>;
  /** The same with the content of another file. */
  copy(from: string, to: string, mode: number): Promise<void>;
  remove(path: string): Promise<void>;
  /** Leaves a folder that is not empty. */
  removeFolder(path: string): Promise<void>;
  /** What others have linked into it is on the disk when this resolves. */
  syncFolder(path: string): Promise<void>;
}

export interface NetworkFailure {
  /** In words, for people. */
  readonly reason: string;
  /** Where anything depends on it. Of several addresses one that refuses counts, and then only what is true of all. */
  readonly reasonCode?: NetworkReasonCode | undefined;
}

export type Connection =
  { readonly open: true; readonly address: string } | ({ readonly open: false } & NetworkFailure);

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

export interface HttpRequest {
  /** `http:` or `https:`. A user and password in it are sent as `Authorization`. */
  readonly url: string;
  /** Default GET. No request has a body. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** PEM text: the only authorities to trust; undefined for those of the system. */
  readonly ca: string | undefined;
  /** Without it the body is left empty, and the status is the answer as soon as it is there. */
  readonly wantsBody: boolean;
}

export type CertificateProblem = 'untrusted' | 'not-yet-valid' | 'expired' | 'other-name';

export interface HttpFailure extends NetworkFailure {
  /** What is wrong with the server's certificate, when that is why. */
  readonly certificate?: CertificateProblem;
}

export type RecordType = 'A' | 'AAAA' | 'CNAME' | 'MX' | 'NS' | 'PTR' | 'SRV' | 'TXT';

export interface NameQuery {
  readonly name: string;
  /** Undefined: addresses of both families. */
  readonly type: RecordType | undefined;
  /** `10.0.0.53:53` or `[fd00::53]:53`; undefined: the system's resolver, which for addresses is getaddrinfo. */
  readonly server: string | undefined;
}

/** Addresses as they are, any other record as some text; or why there are none. */
export type NameAnswer = { readonly answers: readonly string[] } | NetworkFailure;

export interface Network {
  /** Opens a TCP or unix connection and closes it again. All addresses of a name are tried. Never throws but on abort. */
  connect(
    target: { readonly host: string; readonly port: number } | { readonly path: string },
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<Connection>;
  /**
   * Sends an empty UDP datagram to an address, and says how that failed: `refused` if nobody listens, and `silent` if
   * nothing comes back. With `every`, it sends more of them until the timeout. Never throws but on abort.
   */
  knock(
    target: { readonly address: string; readonly port: number; readonly every?: Milliseconds },
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<NetworkFailure>;
  /**
   * GET over HTTP on a unix socket, or over TLS on a local port without verifying the certificate. A string is the reason of a
   * failure. Never throws but on abort.
   */
  getLocal(
    target: { readonly socket: string } | { readonly tlsPort: number; readonly host: string },
    path: string,
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<Pick<HttpAnswer, 'status'> | string>;
  /** One request, certificates verified, redirects not followed; at most 1 MiB of the body. Never throws but on abort. */
  get(request: HttpRequest, timeout: Milliseconds, signal: AbortSignal): Promise<HttpAnswer | HttpFailure>;
  /** Never throws but on abort. */
  resolve(query: NameQuery, timeout: Milliseconds, signal: AbortSignal): Promise<NameAnswer>;
}

/** What this process runs from, and so what an installation of it consists of. */
export type Program =
  /** One file that needs nothing else. */
  | { readonly form: 'executable'; readonly executable: string }
  /** One file that the bundler made, and the Node binary that runs it. */
  | { readonly form: 'bundle'; readonly bundle: string; readonly runtime: string }
  /** The source, which is not installed. */
  | { readonly form: 'source' };
