/**
 * Enables the cluster services again on a node where 0.1.0 had disabled them. An upgrade of the package runs this. It
 * changes only files and links, because systemd does not answer in a chroot. If it is killed at any moment, muster
 * still starts the node: the condition is written last, and pacemaker is enabled before corosync, so that no package
 * starts corosync alone.
 */
import { conditionPath, startsTarget } from '../cluster/enabled.ts';
import { lastOfTheCluster, pcsd } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import type { CommandResult } from '../ports.ts';
import { byHand, unitName } from './layout.ts';
import { condition, linksOnDisk, redirections, startedByMuster, targetStep } from './files.ts';
import { planFile, readRecord, recordSteps, runSteps, stepsOf, writeRecord, type InstallContext } from './steps.ts';

type Offline = Pick<InstallContext, 'files' | 'commands' | 'say'>;

const boot = `${byHand.unitFolder}/multi-user.target.wants`;

/** Does nothing if this node does not use muster, or if its services are already enabled. */
export async function migrate(config: Config, context: Offline): Promise<void> {
  const { files } = context;
  const record = await readRecord(files);
  if (!record || (await files.type(`${boot}/${unitName}`)) === undefined) return;
  if ((await files.type(conditionPath)) !== undefined) {
    // The condition is written last, so everything else is done. What was disabled later stays disabled.
    if (!record.complete) await writeRecord(files, { ...record, complete: true });
    return;
  }
  const own = startedByMuster(config);
  const started = new Set([...record.units, ...config.services.map(({ unit }) => unit)]);
  const stateOf = async (unit: string) => [unit, (await systemctl('is-enabled', unit, context)).stdout.trim()] as const;
  const states = new Map(await Promise.all([...own, pcsd].map(stateOf)));
  const canBeEnabled = (unit: string) => ['enabled', 'disabled'].includes(states.get(unit) ?? '');
  const decider = lastOfTheCluster(own);
  // A masked or missing unit is reported at the next boot.
  if (decider === undefined || !canBeEnabled(decider)) return;
  const before = record.units.includes(pcsd) && states.get(pcsd) === 'disabled' ? [pcsd] : [];
  const units = own.filter(unit => started.has(unit) && canBeEnabled(unit));
  const desired = [...redirections(config), condition(decider)];
  const changes = await Promise.all(desired.map(file => planFile(files, file, record)));
  const withTarget = [...new Set([...record.units, startsTarget])];
  const [begin, end] = recordSteps(files, { ...record, complete: true, units: withTarget }, changes);
  const enabling = [...units.toReversed(), ...before].map(unit => ({
    line: unit === pcsd ? `enable ${unit}` : `enable ${unit}, started by muster`,
    run: async () => {
      const { exitCode, stderr, spawnError } = await systemctl('enable', unit, context);
      if (exitCode !== 0) throw new Error(spawnError ?? stderr.trim());
    },
  }));
  const steps = [
    ...(await targetStep(files)),
    ...stepsOf(changes.slice(0, -1)),
    ...enabling,
    // Remove links that were made without muster meanwhile. pacemaker is last, because it also starts corosync.
    ...units.map(unit => ({ run: () => files.remove(`${boot}/${unit}`) })),
    linksOnDisk(files),
    ...stepsOf(changes.slice(-1)),
  ];
  await runSteps([begin, ...steps, end], { dryRun: false, say: context.say });
}

/** With --root=, systemctl reads only files. SysV scripts do not matter here. */
function systemctl(verb: string, unit: string, { commands }: Offline): Promise<CommandResult> {
  const argv = ['env', 'SYSTEMCTL_SKIP_SYSV=1', 'systemctl', '--root=/', verb, unit];
  return commands.run(argv, { timeout: 30_000, signal: new AbortController().signal });
}
