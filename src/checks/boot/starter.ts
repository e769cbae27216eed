/** Checks whether anything would start the services at the next boot, and whether it would be allowed to. */
import { enableCluster } from '../../cluster/remedies.ts';
import { behindTheCluster, lastOfTheCluster } from '../../cluster/units.ts';
import type { Config } from '../../config/config.ts';
import { guardUnit } from '../../engine/guard.ts';
import { isClusterDisabled } from '../../gate/enabled.ts';
import { bootUnit } from '../../gate/units.ts';
import { millisecondsOf } from '../../lib/iso-time.ts';
import { wallTimeOf } from '../../outlook/changes.ts';
import { startsAtBoot, whyUnusable } from '../../outlook/units.ts';
import { isUp } from '../../systemd/systemd.ts';
import type { NodeFacts } from '../node-facts.ts';
import { cannotKnow, combine, failed, passed, passedWith, type Outcome } from '../outcome.ts';
import { alarm, down, withoutMuster, withoutResource, type Effect } from '../result.ts';
import { describeStarter } from '../starters/advice.ts';
import { findOtherStarters } from '../starters/findings.ts';
import type { BootNode } from './boot-node.ts';

export async function checkStarter(node: BootNode): Promise<Outcome> {
  if (!(await startsAtBoot('multi-user.target', node)))
    return failAsDisabled(
      'the default target of systemd does not lead to multi-user.target',
      'systemctl set-default multi-user.target',
    );

  const { unitFileState, loadState } = await node.unit(bootUnit);
  if (unitFileState === 'enabled' && loadState === 'loaded') {
    if (!(await isClusterDisabled(node.config, { files: node.files, systemd: node }))) return passed;
    return failUnlessScriptStarts('the cluster is disabled on this node', enableCluster(node.config.services), node);
  }
  if (await startsAtBoot(node.lastDaemon, node)) return passedWith(withoutMuster);
  return failUnlessScriptStarts(`neither ${bootUnit} nor ${node.lastDaemon} is enabled`, 'muster install', node);
}

/** muster cannot tell whether a script reaches its line, so a start script leaves the verdict open. */
async function failUnlessScriptStarts(message: string, command: string, node: BootNode): Promise<Outcome> {
  // The search reads every unit and script of the boot, which monitoring should not pay for each minute.
  if (!node.isThorough)
    return failAsDisabled(message, command, {
      is: 'disabled',
      summary: 'neither systemd nor muster would start the cluster',
    });

  const found = await findOtherStarters(node, { clock: node.ports.clock, signal: node.signal });
  const summary = 'a script or a timer may start the cluster without muster';
  const doubts = found.starters.map(describeStarter);
  if (found.triggeredUnits.has(node.lastDaemon)) doubts.push(`a timer or a path unit starts ${node.lastDaemon}`);
  if (doubts.length > 0)
    return combine([passedWith(withoutMuster), ...doubts.map(doubt => cannotKnow({ doubt, summary }))]);

  if (found.unexplained === undefined && found.failures.length === 0) return failAsDisabled(message, command);
  return failAsDisabled(message, command, {
    is: 'disabled',
    summary: 'nothing that muster can see would start the cluster',
  });
}

function failAsDisabled(message: string, command: string, nextBoot: Effect = { is: 'disabled' }): Outcome {
  const remedy = `to start it at boot: ${command}`;
  return failed({ code: 'not-at-boot', severity: 'note', message, remedy, nextBoot });
}

/** Returns the services without which the cluster stays down. */
export function vitalServices({ services }: Config): string[] {
  const later = behindTheCluster(services);
  return services.filter(service => service.required && !later.includes(service)).map(({ unit }) => unit);
}

/** A file that lists no daemon does not keep the cluster down for one of its services. */
export function withoutService(unit: string, { services }: NodeFacts): Effect {
  return lastOfTheCluster(services) === undefined ? withoutResource(unit) : down;
}

export async function checkServicesLoad(node: BootNode): Promise<Outcome> {
  const parts = vitalServices(node.config).map(async unit => {
    const forecast = await whyUnusable(await node.unit(unit), node);
    if (forecast === undefined || forecast.is === 'returns') return passed;
    if (forecast.is === 'unknown') return cannotKnow(forecast.reason);
    return failed(alarm(forecast.code, forecast.reason, forecast.remedy, withoutService(unit, node)));
  });
  return combine(await Promise.all(parts));
}

export async function checkHold(node: BootNode): Promise<Outcome> {
  const { held, trouble } = await node.guard.look();
  // muster-guard.service records a clean shutdown only when it stops, so a running node looks as if it had crashed.
  // muster ignores that, unless the unit cannot use its state folder and so could not record the shutdown.
  if (held === undefined || (trouble === undefined && isUp(await node.unit(guardUnit)))) return passed;
  return failed(alarm('would-be-held', `the rejoin guard would hold this node: ${held.reason}`, held.advice));
}

/** A failed start overrules all checks until the cluster has started again. */
export async function checkLastStart(node: BootNode): Promise<Outcome> {
  const run = await node.lastBootRun();
  if (run?.outcome !== 'failed') return passed;
  const { inactiveExitAt } = await node.unit(node.lastDaemon);
  const failedAt = millisecondsOf(run.startedAt) + run.durationMs;
  if (node.isClusterUp && wallTimeOf(inactiveExitAt, node.ports.clock) > failedAt) return passed;
  return cannotKnow(`the last start has failed: ${run.reason}`);
}
