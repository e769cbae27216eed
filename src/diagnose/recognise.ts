import { typed } from '../systemd/unit-name.ts';
import type { Cause, Sign } from './cause.ts';
import { catalogue } from './causes/catalogue.ts';
import type { Case, Evidence, FoundCause, Remedy } from './evidence.ts';
import { hitStartLimit } from './signs.ts';

/** The first cause that fits. The catalogue lists the ones that explain most first. */
export function recognise(evidence: Case): (FoundCause & Remedy) | undefined {
  for (const cause of catalogue) {
    if (!concerns(cause, evidence)) continue;
    const sign = cause.find(evidence);
    if (sign) return tell({ ...cause, todo: withReset(cause, evidence) }, sign);
  }
  return undefined;
}

/** Any cause may drive a unit with Restart= into its start limit. systemd then refuses the start after the repair. */
function withReset({ code, todo }: Cause, evidence: Case): string {
  if (code === 'start-limit' || !hitStartLimit(evidence)) return todo;
  return `${todo}; reset the start limit: systemctl reset-failed ${typed(evidence.culprit)}`;
}

const clusterUnits: ReadonlySet<string> = new Set([
  'corosync.service',
  'corosync-qdevice.service',
  'sbd.service',
  'sbd_remote.service',
  'pacemaker.service',
  'pacemaker_remote.service',
  'dlm.service',
  'corosync-config',
]);

/** Without a culprit, systemd itself failed, and no cause explains that. */
function concerns({ of }: Cause, { culprit }: Evidence): boolean {
  if (of === 'cluster') return clusterUnits.has(culprit);
  if (of === 'pcsd') return culprit === 'pcsd.service';
  return culprit !== '';
}

function tell({ code, message, why, todo, rerun }: Cause, { seen, words = {} }: Sign): FoundCause & Remedy {
  const fill = (text: string) => text.replace(/\{(\w+)\}/g, (place, name: string) => words[name] ?? place);
  return { code, message: fill(message), why, seen, todo: fill(todo), rerun };
}
