/** The calls that read a file system. Each has two forms with the same result: one in this process, and one with coreutils. */
import { randomUUID } from 'node:crypto';
import { constants, type Stats, type StatsFs } from 'node:fs';
import * as fs from 'node:fs/promises';

interface ToolOutput {
  readonly stdout: Buffer;
  /** Has one line for each path that has failed. It is empty after a success. */
  readonly errors: readonly string[];
}

export type FileToolRunner = (argv: readonly string[], input?: string) => Promise<ToolOutput>;

export interface FileCall<Value> {
  readonly inProcess: (path: string) => Promise<Value>;
  /** Returns a value or an error for each path. */
  readonly inChild: (paths: readonly string[], run: FileToolRunner) => Promise<(Value | Error)[]>;
  /** The most paths that one child takes. */
  readonly batchSize: number;
}

export type FileStatus = Pick<Stats, 'mode' | 'uid' | 'ino' | 'mtimeMs' | 'ctimeMs'>;
type Usage = Pick<StatsFs, 'bsize' | 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree'>;

export const stat = statusCall(path => fs.stat(path), ['-L']);
export const lstat = statusCall(path => fs.lstat(path), []);

export const readlink = loopedCall(path => fs.readlink(path), 'readlink -vn -- "$path"', String);

export const realpath = loopedCall(path => fs.realpath(path), 'readlink -evn -- "$path"', String);

/** The ls of RHEL 8 cannot end names with a NUL, so this call takes find. Node sorts the names too. */
export const readdir = loopedCall(
  path => fs.readdir(path),
  'find "$path/." -ignore_readdir_race -mindepth 1 -maxdepth 1 -printf "%f\\0"',
  output => String(output).split('\0').slice(0, -1).sort(),
);

export const statfs = loopedCall<Usage>(
  path => fs.statfs(path),
  'stat -f -c "%s %b %f %a %c %d" -- "$path"',
  output => {
    const [bsize = 0, blocks = 0, bfree = 0, bavail = 0, files = 0, ffree = 0] = String(output).split(' ').map(Number);
    return { bsize, blocks, bfree, bavail, files, ffree };
  },
);

/** Only requests for the same call share a child, so each limit has one. */
const readCalls = new Map<number, FileCall<Buffer>>();

/** Reads at most `limit` bytes. It uses O_NONBLOCK, because opening a FIFO without a writer would hang. */
export function createLimitedReadCall(limit: number): FileCall<Buffer> {
  const count = Number.isFinite(limit) ? `count=${limit}` : '';
  const command = `dd if="$path" iflag=nonblock,count_bytes,fullblock bs=64K status=none ${count}`;
  const call =
    readCalls.get(limit) ??
    loopedCall(
      path => readBytes(path, limit),
      command,
      output => output,
    );
  readCalls.set(limit, call);
  return call;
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

/** A shell runs `command` for each `$path`, because it starts a process ten times as fast as Node does. */
function loopedCall<Value>(
  inProcess: (path: string) => Promise<Value>,
  command: string,
  parse: (output: Buffer) => Value,
): FileCall<Value> {
  return {
    inProcess,
    batchSize: 100,
    async inChild(paths, run) {
      // The separator comes on stdin, where the owner of a file cannot learn it.
      const separator = randomUUID();
      const script = `read -r end; for path do ${command} 2>&1; printf %s "$end$?$end"; done`;
      const { stdout } = await run(['/bin/sh', '-c', script, 'sh', ...paths], `${separator}\n`);
      const parts = stdout.toString('latin1').split(separator);
      return paths.map((path, index) => {
        const [output = '', exitCode] = parts.slice(2 * index);
        if (exitCode === '0') return parse(Buffer.from(output, 'latin1'));
        if (exitCode === '1') return toError(path, output.trimEnd().split('\n').at(-1));
        return new Error(`the program ${command.split(' ')[0]} could not be run (exit ${exitCode})`);
      });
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
function toError(path: string, errorLine = 'no result'): Error {
  const reason = errorLine.replaceAll(/^.*: | \(os error \d+\)$/gs, '').toLowerCase();
  const code = errorCodes[reason] ?? 'EIO';
  return Object.assign(new Error(`${code}: ${reason}, access '${path}'`), { code });
}
