/**
 * `dbus: NAME` is met when a program owns that name on the D-Bus system bus. muster follows D-Bus signals, and never
 * makes D-Bus start that program.
 */
import * as z from 'zod/mini';
import { untilAborted } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import type { Ports } from '../../../system/ports.ts';
import { explainUnitNotLoaded, inspectUnitRemedy } from '../../../system/systemd/down-reasons.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { createErrorToUnknownHandler, met, unmet, type Observation } from '../../condition.ts';
import { defineEventDrivenKind, recheckUntilKnown } from '../../shared/event-driven.ts';
import { defineTextField } from '../../shared/fields.ts';

const example = 'org.freedesktop.NetworkManager';
/**
 * Matches a well-known D-Bus name such as `org.freedesktop.NetworkManager`, as the D-Bus Specification defines it under
 * "Bus names".
 */
const busName = /^(?!.{256})[A-Za-z_-][A-Za-z0-9_-]*(\.[A-Za-z_-][A-Za-z0-9_-]*)+$/;
/**
 * True for a text such as `sshd.service`. That is a valid D-Bus name, but muster refuses it, because the administrator
 * surely meant `unit:`.
 */
const looksLikeUnit = (text: string) => isUnitName(text) && text.split('.').length === 2;

const wellKnownName = defineTextField({
  error: `must be a name on the bus, such as \`${example}\``,
  read: text => (busName.test(text) && !looksLikeUnit(text) ? text : undefined),
  explain(text, shown) {
    if (text.startsWith(':'))
      return `\`${shown}\` is the name of one connection, and another one each time: write the name that its service asks for, such as \`${example}\``;
    if (looksLikeUnit(text))
      return `\`${shown}\` is a unit: write \`unit: ${shown}\`; a name on the bus is such as \`${example}\``;
    return `\`${shown}\` cannot be a name on the bus, such as \`${example}\`: two words or more with dots between, of letters, digits, \`_\` and \`-\`, none with a digit first, at most 255 in all`;
  },
  pattern: busName.source,
  examples: [example, 'org.freedesktop.UDisks2', 'fi.w1.wpa_supplicant1'],
});

export const dbusKind = defineEventDrivenKind({
  key: 'dbus',
  metWhen: 'the name on the system bus has an owner',
  schema: z.strictObject({ dbus: wellKnownName }),
  describe: ({ dbus }) => `dbus ${dbus}`,
  condition({ dbus: name }, ports) {
    const checkOnce = () =>
      observe(name, ports).catch(
        createErrorToUnknownHandler(`${name} cannot be checked, because the bus did not answer`),
      );

    return {
      check: signal => untilAborted(checkOnce(), signal),
      watch(report, signal) {
        let isOwned = false;
        const onOwnerChange = (owned: boolean) => {
          isOwned = owned;
          if (owned) report(met(`${name} has an owner`));
          else void recheckUntilKnown({ check: checkOnce, report, isCurrent: () => !isOwned }, ports.clock, signal);
        };
        ports.systemd.watchName(name, onOwnerChange, signal);
      },
    };
  },
});

async function observe(name: string, ports: Ports): Promise<Observation> {
  const { owned, activatable } = await ports.systemd.name(name);
  if (owned) return met(`${name} has an owner`);
  if (activatable) return unmet(`${name} has no owner`, await buildActivationHint(name, ports));
  return unmet(`${name} has no owner`, 'its service is not running, or uses another name; see: busctl list');
}

async function buildActivationHint(name: string, ports: Ports): Promise<string> {
  const unit = await findDbusActivatedUnit(name, ports.files);
  const [state] = unit === undefined ? [] : await ports.systemd.list([unit]);
  if (!state) return 'its service starts when a program calls it, but muster does not call it';

  const { id, loadState, activeState } = state;
  if (loadState === 'not-found')
    return `it comes with ${id}, which does not exist; enable the service that it is an alias of`;

  const problem = explainUnitNotLoaded(id, state);
  if (problem) return `it comes with ${id}, which ${problem.fact}; ${problem.remedy}`;
  if (activeState === 'failed')
    return `it comes with ${id}, which failed; ${inspectUnitRemedy(id)}; then: systemctl restart ${shellQuote(id)}`;
  if (activeState === 'activating') return `it comes with ${id}, which is starting`;
  return `it comes with ${id}; start it: systemctl start ${shellQuote(id)}`;
}

/**
 * D-Bus keeps its service files here, which name the systemd unit that it starts on demand for a bus name. muster
 * searches the folders of the system bus first, then those of a user's bus.
 */
const folders = [
  ...['/etc', '/run', '/usr/local/share', '/usr/share', '/lib'].map(folder => `${folder}/dbus-1/system-services`),
  ...['/usr/local/share', '/usr/share'].map(folder => `${folder}/dbus-1/services`),
];

/**
 * Returns the systemd unit that D-Bus starts on demand for this bus name. An unreadable service file gives undefined
 * and no error, because the check itself does not need the unit.
 */
export async function findDbusActivatedUnit(name: string, files: Ports['files']): Promise<string | undefined> {
  for (const folder of folders) {
    const text = await files.read(`${folder}/${name}.service`).catch(logError);
    if (text !== undefined) return /^SystemdService[ \t]*=[ \t]*(\S+)[ \t]*$/m.exec(text)?.[1];
  }
  return undefined;
}
