/** The program as it is shipped: one file, alone in a folder. */
import { spawn, spawnSync, type StdioOptions } from 'node:child_process';
import { chmodSync, constants, copyFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Shipped {
  readonly folder: string;
  readonly program: string;
  /** Writes a file beside the program that root may obey; returns its path. */
  write(name: string, text: string): string;
  run(...argv: string[]): Ended;
  /** Runs a bash script, in which `muster` is the program. */
  shell(script: string, environment?: Readonly<Record<string, string>>): Ended;
  /** Starts it, sends `signal` as soon as `isReady`, and tells how it ended. */
  interrupt(argv: readonly string[], signal: NodeJS.Signals, isReady: () => boolean): Promise<number | null>;
  remove(): void;
}

export interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

const root = fileURLToPath(new URL('../../../', import.meta.url));
/** As a plain service has it. */
const plainPath = '/usr/sbin:/usr/bin:/sbin:/bin';

/** The oldest that package.json names, as near as npm has it for this machine. */
export const oldestNode = join(root, `scripts/oldest-node/node_modules/node-linux-${process.arch}/bin/node`);

/** For a Node that is first in PATH: the one that runs the tests, or another. */
export function buildBundle(node = process.execPath): Shipped {
  if (!existsSync(node)) throw new Error(`${node} is missing: npm ci`);
  const folder = emptyFolder();
  const program = join(folder, 'muster.mjs');
  build('bundle.mjs', program);
  return shipped(program, `${dirname(node)}:${plainPath}`);
}

/** The one of this checkout, which is built only when something has changed. */
export function buildExecutable(): Shipped {
  const program = join(emptyFolder(), 'muster');
  build('executable.mjs');
  copyFileSync(join(root, 'dist/muster'), program, constants.COPYFILE_FICLONE);
  return shipped(program, plainPath);
}

/** Everybody may read it, because muster does not quote a file that only its owner can reach. */
function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-shipped-'));
  chmodSync(folder, 0o755);
  return folder;
}

function build(script: string, ...args: string[]): void {
  const built = spawnSync(process.execPath, [join(root, 'scripts/build', script), ...args], {
    cwd: '/',
    encoding: 'utf8',
  });
  if (built.status !== 0) throw new Error(`the build failed: ${built.stderr}`);
}

function shipped(program: string, path: string): Shipped {
  const folder = dirname(program);
  const environment = { PATH: path, LANG: 'C.UTF-8' };
  const options = {
    cwd: folder,
    env: environment,
    encoding: 'utf8',
    maxBuffer: 16 * 1024 * 1024,
  } as const;
  const stdio: StdioOptions = ['ignore', 'pipe', 'pipe'];
  const ended = ({ status, stdout, stderr }: ReturnType<typeof spawnSync>): Ended => {
    return { code: status, out: String(stdout), err: String(stderr) };
  };
  return {
    folder,
    program,
    write: (name, text) => {
      writeFileSync(join(folder, name), text, { mode: 0o644 });
      return join(folder, name);
    },
    run: (...argv) => ended(spawnSync(program, argv, { ...options, stdio })),
    shell: (script, more = {}) => {
      const argv = ['-c', `muster() { ${program} "$@"; }\n${script}`];
      return ended(spawnSync('bash', argv, { ...options, env: { ...environment, ...more }, stdio }));
    },
    interrupt: (argv, signal, isReady) =>
      new Promise((resolve, reject) => {
        const child = spawn(program, argv, { cwd: folder, env: environment, stdio: 'ignore' });
        const poll = (): void => {
          if (isReady()) child.kill(signal);
          else if (child.exitCode === null) setImmediate(poll);
        };
        child.once('spawn', poll).once('error', reject);
        child.once('exit', (code: number | null) => resolve(code));
      }),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
