/** All kinds of prerequisites. The schema of the file, the pages and the engine use this list. */
import type * as z from 'zod/mini';
import { redact } from '../lib/redact.ts';
import { isBlind } from '../lib/why.ts';
import type { Ports } from '../ports.ts';
import { clock } from './clock.ts';
import { all, any, atLeast, not } from './combinations.ts';
import { command } from './command.ts';
import type { Condition, Kind, Observation, PartSpec, Polling } from './condition.ts';
import { corosyncConfig } from './corosync-config.ts';
import { dbus } from './dbus.ts';
import { device } from './device.ts';
import { http } from './http.ts';
import { address, link } from './links.ts';
import { mount } from './mount.ts';
import { path } from './path.ts';
import { peers } from './peers.ts';
import { ping } from './ping.ts';
import { resolve } from './resolve.ts';
import { resource } from './resource.ts';
import { route } from './route.ts';
import { tcp, unix } from './sockets.ts';
import { space } from './space.ts';
import { unit } from './unit.ts';

export const kinds = {
  unit,
  mount,
  device,
  path,
  space,
  link,
  address,
  route,
  clock,
  tcp,
  unix,
  http,
  resolve,
  ping,
  command,
  dbus,
  peers,
  resource,
  'corosync-config': corosyncConfig,
  all,
  any,
  atLeast,
  not,
} as const;

export type KindKey = keyof typeof kinds;

/** A prerequisite's kind with its validated settings. */
export type ConditionSpec = {
  [K in KindKey]: { readonly kind: K; readonly settings: z.infer<(typeof kinds)[K]['schema']> };
}[KindKey];

/** Makes the condition that a validated spec describes. */
export function conditionOf(spec: ConditionSpec, polling: Polling, ports: Ports): Condition {
  const partOf =
    (isNegated: boolean) =>
    (part: PartSpec): Condition => {
      const kind = kindOf(part);
      const made = kind.condition(part.settings, polling, ports, partOf(isNegated || part.kind === 'not'));
      return isNegated && kind.parts === undefined ? unlessBlind(made) : made;
    };
  return withoutSecrets(partOf(false)(spec));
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
function kindOf({ kind }: PartSpec): Kind<unknown> {
  return kinds[kind as keyof typeof kinds];
}

// For parts of `not`: while the network is down, silence says nothing about the other side.

/** The same condition, but `unknown` if this node could not ask. */
export function unlessBlind(condition: Condition): Condition {
  return {
    ...condition,
    look: async signal => judged(await condition.look(signal)),
    watch: (tell, signal) => condition.watch((seen, lookedAt) => tell(judged(seen), lookedAt), signal),
  };
}

function judged(seen: Observation): Observation {
  return seen.status === 'unmet' && isBlind(seen.why) ? { ...seen, status: 'unknown' } : seen;
}

/** The same condition, with all recognisable secrets removed from its texts. */
function withoutSecrets(condition: Condition): Condition {
  return {
    ...condition,
    look: async signal => cleaned(await condition.look(signal)),
    watch: (tell, signal) =>
      condition.watch((observation, ...more) => {
        tell(cleaned(observation), ...more);
      }, signal),
  };
}

function cleaned(seen: Observation): Observation {
  const { reason, hint } = seen;
  return { ...seen, reason: redact(reason), ...(hint === undefined ? {} : { hint: redact(hint) }) };
}
