/** The calls that read a file system. Each has two forms with the same result: one in this process, and one with coreutils. */
import { constants, type Stats, type StatsFs } from 'node:fs';
import * as fs from 'node:fs/promises';

export interface ToolOutput {
  readonly stdout: Buffer;
  /** Has one line for each path that has failed. It is empty after a success. */
  readonly errors: readonly string[];
}

export type RunTool = (argv: readonly string[]) => Promise<ToolOutput>;

export interface FileCall<Value> {
  readonly inProcess: (path: string) => Promise<Value>;
  /** Returns a value or an error for each path. */
  readonly inChild: (paths: readonly string[], run: RunTool) => Promise<(Value | Error)[]>;
  /** The most paths that one child takes. */
  readonly batchSize: number;
}

export type FileStatus = Pick<Stats, 'mode' | 'uid' | 'ino' | 'mtimeMs' | 'ctimeMs'>;
type Usage = Pick<StatsFs, 'bsize' | 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree'>;

export const stat = statusCall(path => fs.stat(path), ['-L']);
export const lstat = statusCall(path => fs.lstat(path), []);

export const readlink = singleCall(
  path => fs.readlink(path),
  path => ['readlink', '-vn', '--', path],
  String,
);

export const realpath = singleCall(
  path => fs.realpath(path),
  path => ['readlink', '-evn', '--', path],
  String,
);

/** The ls of RHEL 8 cannot end names with a NUL, so this call takes find. */
export const readdir = singleCall(
  path => fs.readdir(path),
  path => ['find', `${path}/.`, '-mindepth', '1', '-maxdepth', '1', '-printf', '%f\\0'],
  output => String(output).split('\0').slice(0, -1),
);

export const statfs = singleCall<Usage>(
  path => fs.statfs(path),
  path => ['stat', '-f', '-c', '%s %b %f %a %c %d', '--', path],
  output => {
    const [bsize = 0, blocks = 0, bfree = 0, bavail = 0, files = 0, ffree = 0] = String(output).split(' ').map(Number);
    return { bsize, blocks, bfree, bavail, files, ffree };
  },
);

/** Reads at most `limit` bytes. It uses O_NONBLOCK, because opening a FIFO without a writer would hang. */
export function readUpTo(limit: number): FileCall<Buffer> {
  const count = Number.isFinite(limit) ? [`count=${limit}`] : [];
  return singleCall(
    path => readBytes(path, limit),
    path => ['dd', `if=${path}`, 'iflag=nonblock,count_bytes,fullblock', 'bs=64K', ...count, 'status=none'],
    output => output,
  );
}

async function readBytes(path: string, limit: number): Promise<Buffer> {
  await using file = await fs.open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const buffer = Buffer.allocUnsafe(Math.min(limit, 64 * 1024));
  const parts: Buffer[] = [];

  for (let size = 0; size < limit;) {
    // The read passes no file offset, so that it also works for pipes and for files in /proc.
    const { bytesRead } = await file.read(buffer, 0, Math.min(buffer.length, limit - size));
    if (bytesRead === 0) break;
    parts.push(Buffer.from(buffer.subarray(0, bytesRead)));
    size += bytesRead;
  }
  return Buffer.concat(parts);
}

function singleCall<Value>(
  inProcess: (path: string) => Promise<Value>,
  argvOf: (path: string) => string[],
  parse: (output: Buffer) => Value,
): FileCall<Value> {
  return {
    inProcess,
    batchSize: 1,
    async inChild([path = ''], run) {
      const { stdout, errors } = await run(argvOf(path));
      return [errors.length === 0 ? parse(stdout) : toError(path, errors[0])];
    },
  };
}

/** One child takes many paths, because a pattern may have thousands of matches. */
function statusCall(inProcess: (path: string) => Promise<FileStatus>, flags: readonly string[]): FileCall<FileStatus> {
  return {
    inProcess,
    batchSize: 400,
    async inChild(paths, run) {
      const { stdout, errors } = await run(['stat', ...flags, '--printf=%f %u %i %.9Y %.9Z %n\\0', '--', ...paths]);
      const found = new Map(String(stdout).split('\0').map(parseStatus));
      const unusedErrors = [...errors];
      return paths.map(path => found.get(path) ?? toError(path, unusedErrors.shift()));
    },
  };
}

function parseStatus(record: string): [path: string, status: FileStatus] {
  const [mode = '', uid, ino, modified, changed, ...path] = record.split(' ');
  const times = { mtimeMs: parseTime(modified), ctimeMs: parseTime(changed) };
  return [path.join(' '), { mode: parseInt(mode, 16), uid: Number(uid), ino: Number(ino), ...times }];
}

/** Rounds as Node does, so that a file has the same time in both forms of a call. */
function parseTime(text = ''): number {
  const [seconds, nanoseconds = '0'] = text.split('.');
  return Number(seconds) * 1000 + Number(nanoseconds) / 1e6;
}

const errorCodes: Readonly<Record<string, string>> = {
  'no such file or directory': 'ENOENT',
  'not a directory': 'ENOTDIR',
  'is a directory': 'EISDIR',
  'permission denied': 'EACCES',
  'operation not permitted': 'EPERM',
  'too many levels of symbolic links': 'ELOOP',
  'stale file handle': 'ESTALE',
};

/** Turns a tool's complaint into an error like those of Node. The coreutils in Rust append the number of the error. */
function toError(path: string, complaint = 'no result'): Error {
  const reason = complaint.replaceAll(/^.*: | \(os error \d+\)$/g, '').toLowerCase();
  const code = errorCodes[reason] ?? 'EIO';
  return Object.assign(new Error(`${code}: ${reason}, access '${path}'`), { code });
}
