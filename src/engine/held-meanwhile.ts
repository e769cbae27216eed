/** Orders of other tools while a boot waits: `pcs cluster disable` and `pcs cluster stop`. */
import { corosync } from '../cluster/units.ts';
import { isClusterDisabled, startsTarget } from '../plan/by-muster.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import { isDown } from './stop-in-order.ts';

const startAgain = 'then: muster up';

/** Only a boot respects a disabled cluster. An administrator may start it by hand. */
export async function heldAsDisabled({ config, ports, trigger }: RunContext): Promise<Ending | undefined> {
  // A disk that cannot say so does not keep the node down.
  if (trigger !== 'boot' || !(await isClusterDisabled(config, ports.files).catch(() => false))) return undefined;
  return {
    outcome: 'held',
    reason: 'the cluster was disabled on this node while muster waited, so muster does not start it',
    advice: `to start it: systemctl enable pacemaker corosync; ${startAgain}`,
    step: startAgain,
    culprit: startsTarget,
  };
}

/**
 * Detects that an administrator stops the cluster while muster waits. Nothing runs yet, so the only sign is a job of corosync that ends without
 * changing the unit. A job of pacemaker is no sign, because Debian stops pacemaker at each upgrade. An upgrade of corosync on RHEL 8 looks the same
 * (`try-restart`), but it has replaced the unit's file.
 */
export function heedStops(context: RunContext): () => Ending | undefined {
  const { config, ports, board, wakeup, over, trigger, dryRun } = context;
  if (trigger !== 'boot' || dryRun || !config.services.some(({ unit }) => unit === corosync)) return () => undefined;
  const fileChangedAt = async ({ fragmentPath }: UnitFacts) => (await ports.files.entry(fragmentPath))?.changedAt;
  const atFirst = ports.systemd
    .unit(corosync)
    .then(async unit => ({ fileChangedAt: await fileChangedAt(unit), startedAt: unit.conditionAt }))
    .catch(() => undefined);
  let lastStartAt: number | undefined;
  let ending: Ending | undefined;
  let jobId: number | undefined;
  const judge = async () => {
    const { result, unit } = await (await ports.systemd.follow(corosync)).ended;
    const before = await atFirst;
    // systemd tests the conditions at each start, also at one that is skipped or fails at once.
    const wasStarted = unit.conditionAt !== (lastStartAt ?? before?.startedAt);
    lastStartAt = unit.conditionAt;
    if ((result !== 'done' && result !== 'lost') || wasStarted || !isDown(unit)) return;
    // What cannot be told from an upgrade must not keep the node down. One upgrade may stop corosync several times.
    if (before?.fileChangedAt === undefined || before.fileChangedAt !== (await fileChangedAt(unit))) return;
    ending = stoppedByOrder;
    wakeup.poke();
  };
  board.onChange(({ name, activeState, job }) => {
    if (name !== corosync || job === undefined || job.id === jobId) return;
    jobId = job.id;
    // A signal reports a job without its type.
    if (job.type !== 'start' && (activeState === 'inactive' || activeState === 'failed'))
      judge().catch(() => undefined);
  }, over);
  return () => ending;
}

const stoppedByOrder: Ending = {
  outcome: 'held',
  reason: 'the cluster was stopped on this node while muster waited, so muster does not start it in this boot',
  advice: 'to start it: muster up',
};
