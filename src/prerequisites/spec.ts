/**
 * A spec is a parsed prerequisite: its kind, such as `tcp`, and its settings. These functions name a spec for messages,
 * list its nested checks, and build the check that runs it.
 */
import type * as z from 'zod/mini';
import { isLocalNetworkFailure } from '../lib/reason-code.ts';
import { redactSecrets } from '../lib/text/redact.ts';
import type { Ports } from '../system/ports.ts';
import {
  toOptionalHintField,
  type Condition,
  type ConditionOptions,
  type NestedConditionSpec,
  type Observation,
  type PrerequisiteKind,
} from './condition.ts';
import * as list from './list.ts';

export type PrerequisiteKindKey = keyof typeof list;

/**
 * The JSON schema, the documentation and messages list the kinds of prerequisite in this order. Kinds that are not
 * named here follow at the end.
 */
const displayOrder: readonly (readonly PrerequisiteKindKey[])[] = [
  ['unit', 'mount', 'device', 'iscsi', 'path', 'space', 'link', 'address', 'route', 'clock'],
  ['tcp', 'unix', 'http', 'resolve', 'ping', 'command', 'dbus'],
  ['peers', 'resource', 'corosync-config', 'sbd'],
  ['all', 'any', 'atLeast', 'not'],
];

export const prerequisiteKinds = { ...Object.fromEntries(displayOrder.flat().map(key => [key, list[key]])), ...list };

/**
 * A prerequisite's check as parsed from muster.yaml: its kind, such as `tcp`, and the validated settings of that kind.
 */
export type ConditionSpec = {
  [K in PrerequisiteKindKey]: { readonly kind: K; readonly settings: z.infer<(typeof prerequisiteKinds)[K]['schema']> };
}[PrerequisiteKindKey];

/**
 * Builds the runnable check for a parsed prerequisite. With `createOverride`, a simulated boot can replace that check,
 * or any nested one, by a fake.
 */
export function createCondition(
  spec: ConditionSpec,
  options: ConditionOptions,
  ports: Ports,
  createOverride?: (part: NestedConditionSpec) => Condition | undefined,
): Condition {
  const create = (part: NestedConditionSpec, isNegated: boolean): Condition => {
    const kind = getPrerequisiteKind(part);
    const createPart = (inner: NestedConditionSpec) => create(inner, isNegated || part.kind === 'not');
    const condition =
      createOverride?.(part) ?? kind.condition(part.settings, ports, { ...options, isNegated }, createPart);
    return isNegated && kind.parts === undefined ? mapObservations(condition, treatLocalFaultAsUnknown) : condition;
  };
  return mapObservations(create(spec, false), redactObservation);
}

/** Names the prerequisite for a person, in one line: `tcp nas.example.com:2049`. */
export function describeConditionSpec(spec: ConditionSpec): string {
  const describePart = (part: NestedConditionSpec): string =>
    getPrerequisiteKind(part).describe(part.settings, describePart);
  return redactSecrets(describePart(spec));
}

/**
 * Returns the checks directly inside an `all`, `any`, `atLeast` or `not`, and an empty list for any other prerequisite.
 */
export function listChildSpecs(spec: ConditionSpec): readonly ConditionSpec[] {
  return 'parts' in spec.settings ? (spec.settings.parts as readonly ConditionSpec[]) : [];
}

/**
 * Flattens nested `all`, `any`, `atLeast` and `not` into the plain checks that they contain. A plain check yields only
 * itself.
 */
export function listLeafSpecs(spec: ConditionSpec): readonly ConditionSpec[] {
  return 'parts' in spec.settings ? listChildSpecs(spec).flatMap(listLeafSpecs) : [spec];
}

/** True if a part of the check can be met only while pacemaker runs. */
export function needsRunningPacemaker(spec: ConditionSpec): boolean {
  return listLeafSpecs(spec).some(({ kind }) => kind === 'resource');
}

/**
 * Looks up the implementation of a kind of prerequisite, such as `tcp`. Its settings are typed `unknown`, because
 * TypeScript cannot pair each key of the union with its settings type.
 */
export function getPrerequisiteKind({ kind }: NestedConditionSpec): PrerequisiteKind<unknown> {
  return prerequisiteKinds[kind as PrerequisiteKindKey];
}

/** Wraps the check of a prerequisite so that each of its results passes through `transform`. */
export function mapObservations(condition: Condition, transform: (observation: Observation) => Observation): Condition {
  return {
    ...condition,
    check: async signal => transform(await condition.check(signal)),
    watch: (report, signal) =>
      condition.watch((observation, checkedAt) => report(transform(observation), checkedAt), signal),
  };
}

/**
 * Turns `unmet` into `unknown` if this node could not even ask, as when its network is unreachable. It applies only
 * inside `not:`, which would otherwise take a local fault as proof that a server is down.
 */
export function treatLocalFaultAsUnknown(observation: Observation): Observation {
  return observation.status === 'unmet' && isLocalNetworkFailure(observation.reasonCode)
    ? { ...observation, status: 'unknown' }
    : observation;
}

function redactObservation(observation: Observation): Observation {
  return {
    ...observation,
    reason: redactSecrets(observation.reason),
    ...toOptionalHintField(observation.hint && redactSecrets(observation.hint)),
  };
}
