/** A spec names one of the kinds and holds its settings. This describes it, takes it apart and makes its condition. */
import type * as z from 'zod/mini';
import { redact } from '../lib/redact.ts';
import { isBlind } from '../lib/reason-code.ts';
import type { Ports } from '../ports.ts';
import { withHint, type Condition, type Kind, type Observation, type PartSpec, type Polling } from './condition.ts';
import * as list from './list.ts';

export type KindKey = keyof typeof list;

/** The order in the schema, the pages and messages. Kinds that are not named here follow at the end. */
const order: readonly (readonly KindKey[])[] = [
  ['unit', 'mount', 'device', 'iscsi', 'path', 'space', 'link', 'address', 'route', 'clock'],
  ['tcp', 'unix', 'http', 'resolve', 'ping', 'command', 'dbus'],
  ['peers', 'resource', 'corosync-config', 'sbd'],
  ['all', 'any', 'atLeast', 'not'],
];

export const kinds = { ...Object.fromEntries(order.flat().map(key => [key, list[key]])), ...list };

/** A prerequisite's kind with its validated settings. */
export type ConditionSpec = {
  [K in KindKey]: { readonly kind: K; readonly settings: z.infer<(typeof kinds)[K]['schema']> };
}[KindKey];

/** Makes the condition that a validated spec describes. `instead` lets a rehearsal replace any part of it. */
export function conditionOf(
  spec: ConditionSpec,
  polling: Polling,
  ports: Ports,
  instead?: (part: PartSpec) => Condition | undefined,
): Condition {
  const make = (part: PartSpec, isNegated: boolean): Condition => {
    const kind = kindOf(part);
    const made =
      instead?.(part) ??
      kind.condition(part.settings, ports, polling, inner => make(inner, isNegated || part.kind === 'not'));
    return isNegated && kind.parts === undefined ? filtered(made, unlessBlind) : made;
  };
  return filtered(make(spec, false), withoutSecrets);
}

/** How a person names it in one line: `tcp nas.example.com:2049`. */
export function describeSpec(spec: ConditionSpec): string {
  const describePart = (part: PartSpec): string => kindOf(part).describe(part.settings, describePart);
  return redact(describePart(spec));
}

/** The parts of a combination. Empty for any other kind. */
export function partsOf(spec: ConditionSpec): readonly ConditionSpec[] {
  return 'parts' in spec.settings ? (spec.settings.parts as readonly ConditionSpec[]) : [];
}

/** The kinds without parts in it: itself, or those of its parts. */
export function leavesOf(spec: ConditionSpec): readonly ConditionSpec[] {
  return 'parts' in spec.settings ? partsOf(spec).flatMap(leavesOf) : [spec];
}

/** TypeScript cannot follow the pairing of keys and settings through a union. */
export function kindOf({ kind }: PartSpec): Kind<unknown> {
  return kinds[kind as KindKey];
}

/** The same condition, with each observation passed through `filter`. */
function filtered(condition: Condition, filter: (seen: Observation) => Observation): Condition {
  return {
    ...condition,
    look: async signal => filter(await condition.look(signal)),
    watch: (tell, signal) => condition.watch((seen, lookedAt) => tell(filter(seen), lookedAt), signal),
  };
}

/**
 * For parts of `not`: if this node could not ask, silence says nothing about the other side. Elsewhere, an unreachable
 * network is unmet like a refused connection.
 */
export function unlessBlind(seen: Observation): Observation {
  return seen.status === 'unmet' && isBlind(seen.reasonCode) ? { ...seen, status: 'unknown' } : seen;
}

function withoutSecrets(seen: Observation): Observation {
  return { ...seen, reason: redact(seen.reason), ...withHint(seen.hint && redact(seen.hint)) };
}
