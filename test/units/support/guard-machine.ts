import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FolderContent } from '../../start/rejoin/crash-records/support/volatile-folder.ts';
import { temporaryFolder } from '../../system/host/support/temporary-folder.ts';

export const program = join(import.meta.dirname, '../../../units/muster-guard');
export const inOrder = 'ActiveState=inactive\nResult=success\nExecMainStatus=0\n';

interface Call {
  readonly argv: readonly string[];
  /** The folder right before it. */
  readonly before: FolderContent;
}

export interface Machine {
  readonly folder: string;
  /** The path of muster's note that a stop is its own. */
  readonly ownStop: string;
  /** Exit status of the program; null: killed. */
  run(
    verb: string,
    options?: { readonly killAt?: number; readonly fails?: string; readonly result?: string },
  ): number | null;
  /** What it called, in order. */
  calls(): Call[];
  content(): FolderContent;
  states(unit: string, text: string): void;
  /** Puts a shell script in the place of a program. */
  replace(name: string, script: string): void;
  readonly said: string;
}

/** A node's folder of marks, and the programs that the guard calls, each of which tells of itself first. */
export function machine(initial: FolderContent = {}): Machine {
  const root = temporaryFolder();
  const [folder, programs, log] = [join(root, 'lib/muster/guard'), join(root, 'bin'), join(root, 'calls')];
  mkdirSync(folder, { recursive: true });
  mkdirSync(programs);
  const ownStop = join(root, 'own-stop');
  for (const [name, text] of Object.entries(initial)) writeFileSync(join(folder, name), text);
  const state = (unit: string) => join(root, unit);
  for (const unit of ['corosync.service', 'pacemaker.service']) writeFileSync(state(unit), inOrder);
  for (const name of ['mkdir', 'mv', 'rm', 'sync', 'systemctl']) {
    const systemctl = `if [ "$4" = --value ]; then sed -n "s/^\${2#*=}=//p"; else cat; fi <"${root}/$3"`;
    const standIns: Readonly<Record<string, string>> = { sync: ':', systemctl };
    const real = standIns[name] ?? `/bin/${name} "$@"`;
    const path = join(programs, name);
    writeFileSync(
      path,
      `#!/bin/sh
PATH=/usr/bin:/bin
echo x >>'${log}'
n=$(wc -l <'${log}')
mkdir -p '${root}'/call-$n
cp '${folder}'/* '${root}'/call-$n 2>/dev/null
printf '%s\\n' ${name} "$@" >'${root}'/argv-$n
[ "$n" = "$KILL_AT" ] && kill -KILL $PPID && exit 1
[ '${name}' = "$FAILS" ] && exit 1
${real}
`,
    );
    chmodSync(path, 0o755);
  }
  const replace = (name: string, script: string) =>
    writeFileSync(join(programs, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  // The real one and its shell would be the parent that a stand-in kills.
  replace('timeout', '[ "$FAILS" != timeout ] || exit 124\nshift 5\nexec "$@"');
  const contentOf = (path: string) =>
    Object.fromEntries(
      readdirSync(path)
        .filter(name => name !== 'crashes')
        .map(name => [name, readFileSync(join(path, name), 'utf8')]),
    );
  let said = '';
  return {
    folder,
    ownStop,
    replace,
    get said() {
      return said;
    },
    run(verb, { killAt = 0, fails = '', result = 'success' } = {}) {
      const path = `${programs}:/usr/bin:/bin`;
      const env = {
        PATH: path,
        MUSTER_GUARD_FOLDER: folder,
        MUSTER_GUARD_OWN_STOP: ownStop,
        INVOCATION_ID: 'run-2',
        KILL_AT: `${killAt}`,
        FAILS: fails,
        SERVICE_RESULT: result,
      };
      const { status, stderr } = spawnSync('/bin/sh', [program, verb], { env, encoding: 'utf8', timeout: 10_000 });
      said = stderr;
      return status;
    },
    calls: () => {
      const numbers = existsSync(log)
        ? readFileSync(log, 'utf8')
            .trim()
            .split('\n')
            .map((_, i) => i + 1)
        : [];
      return numbers.map(n => ({
        argv: readFileSync(join(root, `argv-${n}`), 'utf8')
          .trim()
          .split('\n'),
        before: contentOf(join(root, `call-${n}`)),
      }));
    },
    content: () => contentOf(folder),
    states: (unit, text) => writeFileSync(state(unit), text),
  };
}
