/** What the next boot of a machine would do, worked out from its disk. */
import { manualInstallPaths, packageInstallPaths } from '../../../../src/commands/install/layout.ts';
import { daemonsEnabledFlagPath } from '../../../../src/start/gate/cluster-enabled.ts';
import { unitFolder, type Machine } from './machine.ts';

/** `as before`: systemd starts the whole cluster by itself. `half`: it starts corosync alone. */
export type Boot = 'as before' | 'through muster' | 'half' | 'nothing';

export function nextBoot(node: Machine): Boot {
  const bySystemd = withoutMuster(node);
  if (!doesMusterRun(node)) return bySystemd;
  const state = node.systemd.stateOf('pacemaker.service');
  const isLeftDown = state === 'masked' || (state === 'disabled' && node.tree.content.has(daemonsEnabledFlagPath));
  if (!hasGate(node) && bySystemd === 'as before') return bySystemd;
  if (!isLeftDown) return 'through muster';
  return hasGate(node) ? 'nothing' : bySystemd;
}

/** Also what the fallback starts if muster cannot run. */
export function withoutMuster(node: Machine): Boot {
  const queued = new Set(node.enabledUnits());
  for (const unit of queued) {
    const { requires = [], wants = [], triggers = [], loadState } = node.units[unit] ?? {};
    if (loadState === 'masked') queued.delete(unit);
    else for (const other of [...requires, ...wants, ...triggers]) queued.add(other);
  }
  if (queued.has('pacemaker.service')) return 'as before';
  return queued.has('corosync.service') ? 'half' : 'nothing';
}

function doesMusterRun(node: Machine): boolean {
  const { content, dangling } = node.tree;
  const exists = (path: string) => content.has(path) && !dangling.has(path);
  // A unit below /etc wins over the package's.
  const program = exists(`${unitFolder}/muster.service`)
    ? [manualInstallPaths.command, `${manualInstallPaths.folder}/muster.mjs`, `${manualInstallPaths.folder}/node`]
    : [packageInstallPaths.command, `${packageInstallPaths.unitFolder}/muster.service`];
  const conditions = node.tree.text(daemonsEnabledFlagPath)?.match(/(?<=^ConditionPathExists=\|).+/gm);
  return node.enabledUnits().includes('muster.service') && program.every(exists) && (conditions?.some(exists) ?? true);
}

function hasGate({ tree, enabledUnits }: Machine): boolean {
  const layout = tree.content.has(`${unitFolder}/muster-fallback.service`) ? manualInstallPaths : packageInstallPaths;
  return enabledUnits().includes('muster-gate.service') && tree.content.has(layout.fallback);
}
