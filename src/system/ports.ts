/** The interfaces through which muster touches the real world. Their real implementations are in host/ and systemd/. */
import type { Milliseconds } from '../lib/duration.ts';
import type { NetworkReasonCode } from '../lib/reason-code.ts';
import type { Systemd } from './systemd/systemd.ts';

export interface Ports {
  readonly clock: Clock;
  readonly systemd: Systemd;
  readonly commands: CommandRunner;
  readonly files: FileSystemPort;
  readonly network: NetworkPort;
  /** Returns a random number in [0, 1). muster uses it only to vary the pauses between retries. */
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
  /** The text that the command gets on stdin. Without it, stdin is empty. */
  readonly input?: string;
  /** The number of bytes to keep of each output stream, by default 1 MiB. The rest is read and dropped. */
  readonly maxOutput?: number;
  /**
   * True if the command must run in its own systemd unit, free of the sandbox that restricts muster.service. The
   * administrator's programs need this, as do commands that change the system. It has no effect if muster is not
   * sandboxed.
   */
  readonly outside?: boolean;
}

export interface CommandRunner {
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
   * The time at which the file was created or changed in any way (ctime). It can be later than `modifiedAt`, because a
   * file installed from a package keeps its build time as mtime.
   */
  readonly changedAt: Milliseconds;
}

/** The space of a file system in bytes. As in df, it leaves out what is reserved for root. */
export interface FileSystemSpace {
  readonly free: number;
  readonly size: number;
  /** False if no further file can be created, however much is free. */
  readonly hasInodes: boolean;
}

/**
 * Access to the file system. Paths are absolute. A missing path gives undefined, and any other system error is thrown.
 * A mount that hangs holds up only the calls that lead to it, and a read throws ETIMEDOUT after 20 silent seconds.
 */
export interface FileSystemPort {
  /** Reads at most `limit` bytes, by default 1 MiB. It decodes them as UTF-8 unless `decode` is given. */
  read(path: string, limit?: number, decode?: (bytes: Buffer) => string): Promise<string | undefined>;
  /** Returns the type of the file, following links. */
  type(path: string): Promise<FileType | undefined>;
  /** Returns the names in a folder, unsorted. */
  list(path: string): Promise<readonly string[] | undefined>;
  /** Describes the entry at `path` itself, without following a link. */
  entry(path: string): Promise<FileEntry | undefined>;
  /** Returns the space of the file system that holds `path`. */
  space(path: string): Promise<FileSystemSpace | undefined>;
  /** Returns the SHA-256 of a plain file in hex, and its permission bits. Throws for any other type. */
  digest(path: string): Promise<{ readonly sha256: string; readonly mode: number } | undefined>;
  /** Returns the path with all symbolic links resolved. */
  realPath(path: string): Promise<string | undefined>;
  /**
   * Calls `changed` once at the start and whenever `path` may have been created, removed, replaced, written or given
   * other permissions, until `signal` aborts. Parent folders may be missing or replaced, and a final `*` stands for all
   * names in a folder. It may call needlessly, but misses no change if the file system reports events. `mounts: false`
   * avoids starting the process that watches mounts, for muster's own folders, which nothing is mounted over.
   */
  watch(path: string, changed: () => void, signal: AbortSignal, options?: { readonly mounts: false }): void;
  /** Calls back whenever something may have been mounted, remounted or unmounted anywhere, until abort. */
  watchMounts(changed: () => void, signal: AbortSignal): void;
  /**
   * Replaces a file atomically, so that a reader, even after a power cut, finds either the old or the new content. The
   * content is on disk when the promise resolves. Missing parent folders are created readable by all, and the default
   * mode is 0644.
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
  /** Why the network request failed, in words for the administrator. */
  readonly reason: string;
  /**
   * Why the network request failed, as a code for the cases that muster acts on. For a host with several addresses, the
   * code is `refused` if any of them refused. Any other code must be true of all addresses.
   */
  readonly reasonCode?: NetworkReasonCode | undefined;
}

export type ConnectResult =
  | { readonly open: true; readonly address: string }
  | ({ readonly open: false } & NetworkFailure);

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

interface HttpRequest {
  /** An `http:` or `https:` URL. A user and password in it are sent as `Authorization`. */
  readonly url: string;
  /** The method, by default GET. No request has a body. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The only certificate authorities to trust, as PEM text. Without it, the system's authorities apply. */
  readonly ca: string | undefined;
  /** True if the body is needed. Otherwise the body stays empty, and the request ends as soon as the status arrives. */
  readonly wantsBody: boolean;
}

export type CertificateProblem = 'untrusted' | 'not-yet-valid' | 'expired' | 'other-name';

export interface HttpFailure extends NetworkFailure {
  /** The problem of the server's certificate, if that caused the failure. */
  readonly certificate?: CertificateProblem;
}

type DnsRecordType = 'A' | 'AAAA' | 'CNAME' | 'MX' | 'NS' | 'PTR' | 'SRV' | 'TXT';

export interface DnsQuery {
  readonly name: string;
  /** The type of record. Without it, the query asks for addresses of both families. */
  readonly type: DnsRecordType | undefined;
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
export type DnsResult = { readonly answers: readonly string[] } | NetworkFailure;

export interface NetworkPort {
  /** Opens a TCP or unix connection and closes it again. All addresses of a name are tried. Throws only on abort. */
  connect(
    target: { readonly host: string; readonly port: number } | { readonly path: string },
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<ConnectResult>;
  /**
   * Probes a UDP port with an empty datagram. The result is `refused` if the host reports that nobody listens, and
   * `silent` if nothing comes back. With `every`, it repeats the datagram at that interval until the timeout. With
   * `from`, it sends from that address, and gives `no-local-address` if this node lacks it. Throws only on abort.
   */
  probeUdp(
    target: { readonly address: string; readonly port: number; readonly from?: string; readonly every?: Milliseconds },
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<NetworkFailure>;
  /**
   * Sends an HTTP GET to a unix socket, or over TLS to a local port without verifying the certificate. Returns the HTTP
   * status, or the reason why the request failed. Throws only on abort.
   */
  getLocal(
    target: { readonly socket: string } | { readonly tlsPort: number; readonly host: string },
    path: string,
    timeout: Milliseconds,
    signal: AbortSignal,
  ): Promise<Pick<HttpResponse, 'status'> | Pick<NetworkFailure, 'reason'>>;
  /**
   * Sends one request and reads at most 1 MiB of the body. It verifies certificates and follows no redirects. Throws
   * only on abort.
   */
  get(request: HttpRequest, timeout: Milliseconds, signal: AbortSignal): Promise<HttpResponse | HttpFailure>;
  /** Looks up a name. Throws only on abort. */
  resolve(query: DnsQuery, timeout: Milliseconds, signal: AbortSignal): Promise<DnsResult>;
}

/** The files that this process runs from, which are also the files that an installation copies. */
export type RunningProgramFiles =
  /** muster runs as one executable file that needs nothing else. */
  | { readonly form: 'executable'; readonly executable: string }
  /** muster runs as one bundled file, on a separate Node binary. */
  | { readonly form: 'bundle'; readonly bundle: string; readonly runtime: string }
  /** muster runs from its source, which cannot be installed. */
  | { readonly form: 'source' };

/** The folders in which muster looks for a program, in this order. */
export const programSearchPath = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
