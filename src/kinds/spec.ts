/**
 * A spec names one of the kinds and holds its settings. This file describes a spec, lists its parts and makes its
 * condition.
 */
import type * as z from 'zod/mini';
import { redact } from '../lib/redact.ts';
import { isBlind } from '../lib/reason-code.ts';
import type { Ports } from '../ports.ts';
import { withHint, type Condition, type Kind, type Observation, type PartSpec, type Polling } from './condition.ts';
import * as list from './list.ts';

export type KindKey = keyof typeof list;

/** The schema, the pages and messages list the kinds in this order. Kinds that are not named here follow at the end. */
const order: readonly (readonly KindKey[])[] = [
  ['unit', 'mount', 'device', 'iscsi', 'path', 'space', 'link', 'address', 'route', 'clock'],
  ['tcp', 'unix', 'http', 'resolve', 'ping', 'command', 'dbus'],
  ['peers', 'resource', 'corosync-config', 'sbd'],
  ['all', 'any', 'atLeast', 'not'],
];

export const kinds = { ...Object.fromEntries(order.flat().map(key => [key, list[key]])), ...list };

/** A spec holds the kind of a prerequisite and its validated settings. */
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

/** Names the prerequisite for a person, in one line: `tcp nas.example.com:2049`. */
export function describeSpec(spec: ConditionSpec): string {
  const describePart = (part: PartSpec): string => kindOf(part).describe(part.settings, describePart);
  return redact(describePart(spec));
}

/** Returns the parts of a combination, and an empty list for any other kind. */
export function partsOf(spec: ConditionSpec): readonly ConditionSpec[] {
  return 'parts' in spec.settings ? (spec.settings.parts as readonly ConditionSpec[]) : [];
}

/** Returns the specs inside this one that have no parts. A spec without parts is its own only leaf. */
export function leavesOf(spec: ConditionSpec): readonly ConditionSpec[] {
  return 'parts' in spec.settings ? partsOf(spec).flatMap(leavesOf) : [spec];
}

/**
 * Returns the kind of a part with untyped settings, because TypeScript cannot follow the pairing of keys and settings
 * through a union.
 */
export function kindOf({ kind }: PartSpec): Kind<unknown> {
  return kinds[kind as KindKey];
}

/** Returns the same condition, with each observation passed through `filter`. */
function filtered(condition: Condition, filter: (seen: Observation) => Observation): Condition {
  return {
    ...condition,
    look: async signal => filter(await condition.look(signal)),
    watch: (report, signal) => condition.watch((seen, checkedAt) => report(filter(seen), checkedAt), signal),
  };
}

/**
 * Makes a part of `not` unknown if this node could not ask, because silence then says nothing about the other side.
 * Outside `not`, an unreachable network is unmet like a refused connection.
 */
export function unlessBlind(seen: Observation): Observation {
  return seen.status === 'unmet' && isBlind(seen.reasonCode) ? { ...seen, status: 'unknown' } : seen;
}

function withoutSecrets(seen: Observation): Observation {
  return { ...seen, reason: redact(seen.reason), ...withHint(seen.hint && redact(seen.hint)) };
}
