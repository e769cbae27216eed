import { runCli } from '../../../src/cli/program.ts';
import type { CliContext, HostSystemAccess } from '../../../src/commands/shared/process.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { machine } from '../install/support/machine.ts';
import { node as virtualNode } from './node.ts';

/** The command line on a machine in memory. */
export function commandLine(changes: Partial<HostSystemAccess> = {}, node = machine()) {
  let out = '';
  let err = '';
  const released: string[] = [];
  const unexpected = () => {
    throw new Error('not expected here');
  };
  const trusted = { owner: 0, mode: 0o644, target: undefined, modifiedAt: 0, changedAt: 0 };
  const clock = createVirtualClock();
  const virtual = virtualNode().system.host;
  const succeeded = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined, stdout: '', stderr: '' };
  const host: HostSystemAccess['host'] = {
    ...virtual,
    files: {
      ...virtual.files,
      ...node.tree,
      entry: (path: string) =>
        Promise.resolve({ ...trusted, type: node.tree.content.has(path) ? ('file' as const) : ('directory' as const) }),
    },
    commands: { ...virtual.commands, run: () => Promise.resolve(succeeded) },
    clock,
  };
  const context: CliContext = {
    console: {
      out: text => void (out += text),
      err: text => void (err += text),
      outIsOpen: () => true,
      outIsTerminal: false,
      errIsTerminal: false,
      errIsJournal: false,
      columns: () => 80,
      rows: () => 24,
      environment: {},
    },
    system: {
      host,
      connect: () => Promise.resolve({ ...createVirtualSystemd(clock), ...node.systemd, close: () => undefined }),
      identity: () => ({ host: 'n1', bootId: '', trigger: 'manual', pid: 1, version: '1.2.3' }),
      userId: 0,
      absolute: path => path,
      folders: () => ({ runtime: '/run/muster', boots: '/var/lib/muster/boots' }),
      writeToSystemConsole: unexpected,
      runChecksInChild: unexpected,
      notify: undefined,
      writeHeartbeat: () => undefined,
      lock: path =>
        Promise.resolve({ acquired: true, update: () => undefined, release: () => void released.push(path) }),
      program: () => ({ form: 'bundle', bundle: '/opt/muster/muster.mjs', runtime: '/opt/node/bin/node' }),
      stopOnSignals: () => undefined,
      kill: () => undefined,
      requestHeartbeat: () => undefined,
      onHeartbeatRequest: () => () => undefined,
      refuseSuspend: () => () => undefined,
      onResume: () => () => undefined,
      ...changes,
    },
  };
  return {
    node,
    released,
    run: async (...argv: string[]) => {
      out = err = '';
      const code = await runCli(argv, context, '0.1.0');
      return { code, out, err };
    },
  };
}
