import type { Finding } from './findings.ts';

/** Returns the note for a check that gave no answer. */
export function createNotCheckedFinding(message: string): Finding {
  const isDenied = /EACCES|EPERM|denied|permitted/i.test(message);
  const remedy = isDenied ? 'run the command again as root' : 'see what this means: muster explain not-visible';
  return { code: 'not-visible', severity: 'note', message, remedy };
}
