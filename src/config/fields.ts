/**
 * Defines the schemas and defaults of the general fields of muster.yaml. Fields of one kind of prerequisite, such as
 * `tcp` or `mount`, are defined elsewhere.
 */
import { qdevice } from '../cluster/units.ts';
import * as z from 'zod/mini';
import type { Polling } from '../kinds/condition.ts';
import { servicePattern } from '../kinds/fields.ts';
import { unitName } from '../kinds/unit.ts';
import { writeDuration, type Milliseconds } from '../lib/duration.ts';
import { duration, noted } from '../lib/schema.ts';
import type { Backoff, Rejoin, Service, Stack } from './config.ts';

const minute: Milliseconds = 60_000;

export const defaults = {
  deadline: 10 * minute,
  /** systemd gives a disk as long to appear. */
  bootWait: 90_000,
  onUnmet: 'first' as const,
  services: ['corosync.service', 'pacemaker.service', 'pcsd.service'],
  attempts: 3,
  backoff: { initial: 2000, max: 30_000, factor: 2, jitter: true } satisfies Backoff,
  readyTimeout: 3 * minute,
  /**
   * corosync-qdevice gets one attempt and short time limits, because pacemaker starts after it and must not be delayed.
   * If it fails, systemd restarts it (Restart=on-failure).
   */
  qdevice: { attempts: 1, startTimeout: 10_000, readyTimeout: 30_000 },
  polling: { initial: 250, factor: 1.5, every: 2000, jitter: true } satisfies Polling,
  stack: {
    stopLoneCorosync: true,
    requireQuorum: false,
    attempts: 1,
    onFailure: 'leave',
    stagger: 0,
    followPeers: false,
    settle: 0,
    standby: 'keep',
  } satisfies Stack,
  publish: false,
  fallback: 'start' as const,
  rejoin: { afterUncleanShutdown: 'start', maxUncleanBoots: undefined, within: undefined, pause: 0 } satisfies Rejoin,
};

export const longestName = 64;
/** The pattern that the name of a prerequisite must match. */
export const prerequisiteName = new RegExp(`^[A-Za-z0-9][A-Za-z0-9_.-]{0,${longestName - 1}}$`);
export const mostPrerequisites = 5000;

type Field<Value> = (description: string, defaultValue?: Value) => z.ZodMiniOptional<z.ZodMiniType<Value>>;

/**
 * Returns a function that declares an optional field of type `schema`, with a description and a default. The default is
 * only documentation, because a field that a fragment omits must not override the main file.
 */
function field<Value>(schema: z.ZodMiniType<Value>, write: (value: Value) => unknown = value => value): Field<Value> {
  return (description, defaultValue) =>
    noted(z.optional(schema), { description, ...(defaultValue !== undefined && { default: write(defaultValue) }) });
}

const flag = field(z.boolean());
const count = field(z.int().check(z.gte(1), z.lte(100)));
const factor = field(z.number().check(z.gte(1), z.lte(10)));
const names = field(z.array(z.string()));
const time = field(duration(), writeDuration);
const timeOrZero = field(duration(0), writeDuration);
/**
 * Declares a field for the pause between two checks or attempts. The minimum is 10 ms, because less would be a busy
 * loop.
 */
const interval = field(duration(10), writeDuration);
/**
 * Declares a field that accepts any value, for `prerequisites` and `services`. Their entries are validated
 * one by one.
 */
const validatedSeparately = field(z.unknown());

const stack = z.strictObject({
  stopLoneCorosync: flag(
    'if pacemaker does not start, stop the corosync that this run started, because a node without pacemaker should not vote',
    defaults.stack.stopLoneCorosync,
  ),
  requireQuorum: flag(
    'corosync is ready only if this node has quorum; not for clusters with `two_node` or `wait_for_all`',
    defaults.stack.requireQuorum,
  ),
  attempts: count(
    'how often to start the stack as a whole; between two starts muster stops it, if that is safe',
    defaults.stack.attempts,
  ),
  onFailure: field(z.enum(['leave', 'stop']))(
    'after the last start of the stack has failed, `leave` the services as they are, or `stop` those that this run started, if that is safe',
    defaults.stack.onFailure,
  ),
  stagger: timeOrZero(
    'before each start of the stack, wait for a random part of this time, so that nodes do not start together',
    defaults.stack.stagger,
  ),
  followPeers: flag(
    'once corosync runs on a peer that may fence a late node, wait at most 10 s more for optional prerequisites',
    defaults.stack.followPeers,
  ),
  settle: timeOrZero('the run succeeds only if all services stay ready for this long', defaults.stack.settle),
  standby: field(z.enum(['keep', 'clear', 'leave']))(
    '`clear`: after muster has started pacemaker, take this node out of standby; `keep`: do not change standby; avoid `leave`, an old name for `clear`',
    defaults.stack.standby,
  ),
});

const rejoin = z.strictObject({
  afterUncleanShutdown: field(z.enum(['start', 'hold']))(
    'after a crash, fencing or power cut while the cluster was running: `start` it again, or `hold` the node until `muster release`',
    defaults.rejoin.afterUncleanShutdown,
  ),
  pause: timeOrZero(
    'after a crash or fencing, start the cluster no sooner than this after the boot; `deadline` begins then',
    defaults.rejoin.pause,
  ),
  maxUncleanBoots: count(
    'how many times in a row the cluster may start after an unclean shutdown; the next boot is held, which ends a fence loop',
  ),
  within: time(
    '`maxUncleanBoots` counts only unclean shutdowns within this time; without it, all since the last clean one',
  ),
});
const withinNeedsCount = z.refine<z.infer<typeof rejoin>>(
  settings => settings.within === undefined || settings.maxUncleanBoots !== undefined,
  { error: 'says how far back `maxUncleanBoots` counts: give that too', path: ['within'] },
);

const version = z.literal([1, '1'], { error: 'must be `1`: this muster knows no other version of the file' });

export const topFields = z.strictObject({
  version: field(version)('the version of the file format: `1`'),
  deadline: time(
    'how long one run waits for all prerequisites; at boot, further runs wait for the required ones without a limit',
    defaults.deadline,
  ),
  bootWait: time(
    'how long the rest of the boot waits for the cluster; then systemd continues, and muster keeps waiting',
    defaults.bootWait,
  ),
  onUnmet: noted(z.optional(z.enum(['first', 'all'])), {
    description: 'what to do if a required prerequisite is broken or late',
    default: defaults.onUnmet,
    values: {
      first: 'end the run at once',
      all: 'wait for the others too, so that the report lists everything that is missing',
    },
  }),
  implicit: flag('`false`: do not add the prerequisite `corosync-config: valid`', true),
  stack: field(stack)('how to start corosync and pacemaker together'),
  publish: flag(
    '`true`: publish the result of the run to all nodes, in the transient node attributes `muster-degraded`, `muster-unmet`, `muster-outcome` and `muster-time`',
    defaults.publish,
  ),
  rejoin: field(rejoin.check(withinNeedsCount))('whether this node rejoins the cluster after an unclean shutdown'),
  fallback: noted(z.optional(z.enum(['start', 'hold'])), {
    description: 'what a boot does if muster itself cannot run',
    default: defaults.fallback,
    values: {
      start: 'systemd starts the enabled cluster, without waiting for any prerequisite',
      hold: 'the cluster stays down on this node',
    },
  }),
  stopAfterPacemaker: noted(z.optional(z.array(unitName)), {
    description: 'units that systemd must stop only after pacemaker; muster does not wait for their state',
    examples: [['SAPNW1_00.service']],
  }),
  prerequisites: validatedSeparately('what must be there before corosync starts, as a list or by name'),
  services: validatedSeparately(
    'what to start, in this order; each service starts as soon as the one before it is active',
    defaults.services.map(unit => unit.replace('.service', '')),
  ),
});
export type TopFields = z.infer<typeof topFields>;

/** The fields that every kind of prerequisite has. */
export const commonFields = z.strictObject({
  description: field(z.string().check(z.maxLength(200)))('one line of text for reports'),
  timeout: time(
    'when to give up an optional prerequisite. For a required one it ends the run; at boot, the next run keeps waiting',
  ),
  required: flag('`false`: if it does not come, start the cluster without it; the run then ends `degraded`', true),
  after: names('names of prerequisites that must be met before muster checks this one', []),
  stable: timeOrZero('how long it must stay met without interruption', 0),
});

const pollingBackoff = z.strictObject({
  initial: interval('the first pause', defaults.polling.initial),
  max: interval('the longest pause; the same as `every`'),
  factor: factor('each pause is longer than the one before by this', defaults.polling.factor),
  jitter: flag('shorten pauses at random, so that nodes do not check at the same moment', defaults.polling.jitter),
});
const serviceBackoff = z.strictObject({
  initial: timeOrZero('the first pause', defaults.backoff.initial),
  max: interval('the longest pause', defaults.backoff.max),
  factor: factor('each pause is longer than the one before by this', defaults.backoff.factor),
  jitter: flag('shorten pauses at random', defaults.backoff.jitter),
});
const initialNotAboveMax = z.refine<PartialSettings<Backoff>>(({ initial = 0, max = Infinity }) => initial <= max, {
  error: 'must not start with more than its `max`',
  path: ['initial'],
});

/**
 * The fields `every` and `backoff`, which set the pauses between the checks of a polled prerequisite. The longest pause
 * is `every`, or its synonym `backoff.max`, which services use too.
 */
export const pollingFields = z
  .strictObject({
    every: interval(
      'the longest pause between two checks; muster repeats an older check before it starts corosync',
      defaults.polling.every,
    ),
    backoff: field(pollingBackoff.check(initialNotAboveMax))('the pauses between checks until it is met'),
  })
  .check(
    z.refine(({ every, backoff }) => every === undefined || backoff?.max === undefined, {
      error: 'says the same as `every`: give one of the two',
      path: ['backoff', 'max'],
    }),
    z.refine(({ every = Infinity, backoff }) => (backoff?.initial ?? 0) <= every, {
      error: 'must not be longer than `every`',
      path: ['backoff', 'initial'],
    }),
  );

/**
 * The schema of a unit name under `services`. muster adds a missing `.service`, and refuses a template without an
 * instance, such as `drbd@`.
 */
export const serviceName = noted(z.string(), {
  description: 'the service',
  pattern: servicePattern,
  examples: ['corosync', 'corosync-qdevice', 'pacemaker', 'pcsd'],
});

export const serviceFields = z.strictObject({
  unit: serviceName,
  attempts: count(
    'how often to start it, unless another attempt cannot help; for corosync-qdevice `1`',
    defaults.attempts,
  ),
  backoff: field(serviceBackoff.check(initialNotAboveMax))('the pauses between attempts'),
  startTimeout: time(
    'how long the unit may take to become active; without it, its own `TimeoutStartSec=`, for corosync-qdevice `10s`',
  ),
  // `ready` holds a condition such as `{ tcp: … }`. The schema accepts any value, because `readServices` validates it.
  ready: noted(z.optional(z.unknown()), {
    description: 'a kind with its fields, such as `{ tcp: "127.0.0.1:2224" }`, that decides when the service is ready',
    examples: [{ tcp: '127.0.0.1:2224' }],
  }),
  readyTimeout: time(
    'how long an active service may take to become ready; for corosync-qdevice `30s`',
    defaults.readyTimeout,
  ),
  requires: names(
    'prerequisites that only this service needs; corosync waits for them too, unless the service comes after pacemaker',
    [],
  ),
  required: flag(
    '`false`: if it fails, continue with the next service; the run then ends `degraded`. Without it `true`, for corosync-qdevice `false`',
  ),
  evenIfHeld: flag(
    '`true`: start it even if the run ends held, late, failed or broken, once its `requires` are met. Without it `false`, for pcsd `true`',
  ),
});
type ServiceFields = z.infer<typeof serviceFields>;

/** The type `Settings` with every field optional, because muster.yaml may omit any of them. */
type PartialSettings<Settings> = { readonly [Key in keyof Settings]?: Settings[Key] | undefined };

/**
 * Overlays the defaults with the settings from muster.yaml. A plain spread works, because zod omits missing keys
 * instead of setting them to undefined.
 */
export function withDefaults<Settings>(defaultValues: Settings, overrides: PartialSettings<Settings> = {}): Settings {
  return { ...defaultValues, ...overrides };
}

/**
 * Fills in the defaults of the growing pause between retries. If muster.yaml gives only `initial` or only `max`, the
 * other default is adjusted so that `initial` never exceeds `max`.
 */
function applyBackoffDefaults(
  settings: PartialSettings<Backoff> = {},
  defaultValues: Backoff = defaults.backoff,
): Backoff {
  const initial = settings.initial ?? Math.min(defaultValues.initial, settings.max ?? Infinity);
  const {
    max = Math.max(defaultValues.max, initial),
    factor = defaultValues.factor,
    jitter = defaultValues.jitter,
  } = settings;
  return { initial, max, factor, jitter };
}

export function pollingFrom({ every, backoff }: z.infer<typeof pollingFields>): Polling {
  const defaultValues = { ...defaults.polling, max: defaults.polling.every };
  const { initial, factor, max, jitter } = applyBackoffDefaults({ max: every, ...backoff }, defaultValues);
  return { initial, factor, every: max, jitter };
}

/** Builds a service from the fields that the file gives and the defaults. `unit` is the name with its suffix. */
export function serviceFrom(unit: string, settings: PartialSettings<ServiceFields>, ready?: Service['ready']): Service {
  const unitDefaults = unit === qdevice ? defaults.qdevice : undefined;
  return {
    unit,
    attempts: settings.attempts ?? unitDefaults?.attempts ?? defaults.attempts,
    backoff: applyBackoffDefaults(settings.backoff),
    startTimeout: settings.startTimeout ?? unitDefaults?.startTimeout,
    ready,
    readyTimeout: settings.readyTimeout ?? unitDefaults?.readyTimeout ?? defaults.readyTimeout,
    requires: settings.requires ?? [],
    // corosync-qdevice is optional by default, so that pacemaker starts even if it fails. A node without the quorum
    // device's vote is better than no node.
    required: settings.required ?? unit !== qdevice,
    evenIfHeld: settings.evenIfHeld ?? unit === 'pcsd.service',
  };
}
