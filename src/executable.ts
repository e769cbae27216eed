/**
 * The entry point of the single-file executable. It loads muster's modules once at build time into a V8 startup
 * snapshot, from which each start of the executable resumes.
 */
import { startupSnapshot } from 'node:v8';
import { loadVerbs } from './cli/program.ts';
import { runProcess } from './run-process.ts';

async function load(): Promise<void> {
  await Promise.all([loadVerbs(), import('./systemd/dbus-systemd.ts'), import('execa')]);
}

void load();
startupSnapshot.setDeserializeMainFunction(() => void runProcess());
