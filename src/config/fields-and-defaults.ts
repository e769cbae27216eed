/**
 * Defines the schemas and defaults of the general fields of muster.yaml. Fields of one kind of prerequisite, such as
 * `tcp` or `mount`, are defined elsewhere.
 */
import { qdevice } from '../cluster/unit-names.ts';
import * as z from 'zod/mini';
import { formatExactDuration, type Milliseconds } from '../lib/duration.ts';
import { annotateSchema, durationSchema } from '../lib/zod-helpers.ts';
import type { PollingSchedule } from '../prerequisites/condition.ts';
import { unitNameSchema } from '../prerequisites/kinds/local/unit.ts';
import { serviceNameSchemaPattern } from '../prerequisites/shared/fields.ts';
import type { BackoffSettings, RejoinSettings, Service, StackSettings } from './config.ts';

const minute: Milliseconds = 60_000;

export const configDefaults = {
  deadline: 10 * minute,
  /** systemd gives a disk as long to appear. */
  bootWait: 90_000,
  onUnmet: 'first' as const,
  services: ['corosync.service', 'pacemaker.service', 'pcsd.service'],
  attempts: 3,
  backoff: { initial: 2000, max: 30_000, factor: 2, jitter: true } satisfies BackoffSettings,
  readyTimeout: 3 * minute,
  /**
   * An optional corosync-qdevice gets one attempt and short time limits, because pacemaker starts after it and must not
   * be delayed. If it fails, systemd restarts it (Restart=on-failure).
   */
  qdevice: { attempts: 1, startTimeout: 10_000, readyTimeout: 30_000 },
  polling: { initial: 250, factor: 1.5, every: 2000, jitter: true } satisfies PollingSchedule,
  stack: {
    stopLoneCorosync: true,
    requireQuorum: false,
    attempts: 1,
    onFailure: 'leave',
    stagger: 0,
    followPeers: false,
    settle: 0,
    standby: 'keep',
  } satisfies StackSettings,
  publish: false,
  fallback: 'start' as const,
  rejoin: {
    afterUncleanShutdown: 'start',
    maxUncleanBoots: undefined,
    within: undefined,
    pause: 0,
  } satisfies RejoinSettings,
};

export const maxPrerequisiteNameLength = 64;
/** The pattern that the name of a prerequisite must match. */
export const prerequisiteNamePattern = new RegExp(`^[A-Za-z0-9][A-Za-z0-9_.-]{0,${maxPrerequisiteNameLength - 1}}$`);
export const maxPrerequisites = 5000;

type Field<Value> = (description: string, defaultValue?: Value) => z.ZodMiniOptional<z.ZodMiniType<Value>>;

/**
 * Returns a function that declares an optional field of type `schema`, with a description and a default. The default is
 * only documentation, because a field that a fragment omits must not override the main file.
 */
function field<Value>(schema: z.ZodMiniType<Value>, write: (value: Value) => unknown = value => value): Field<Value> {
  return (description, defaultValue) =>
    annotateSchema(z.optional(schema), {
      description,
      ...(defaultValue !== undefined && { default: write(defaultValue) }),
    });
}

const flag = field(z.boolean());
const count = field(z.int().check(z.gte(1), z.lte(100)));
const factor = field(z.number().check(z.gte(1), z.lte(10)));
const names = field(z.array(z.string()));
const time = field(durationSchema(), formatExactDuration);
const timeOrZero = field(durationSchema(0), formatExactDuration);
/**
 * Declares a field for the pause between two checks or attempts. The minimum is 10 ms, because less would be a busy
 * loop.
 */
const interval = field(durationSchema(10), formatExactDuration);
/**
 * Declares a field that accepts any value, for `prerequisites` and `services`. Their entries are validated
 * one by one.
 */
const validatedSeparately = field(z.unknown());

const stack = z.strictObject({
  stopLoneCorosync: flag(
    'if pacemaker does not start, stop the corosync that muster started, because a node without pacemaker should not vote',
    configDefaults.stack.stopLoneCorosync,
  ),
  requireQuorum: flag(
    'corosync is ready only if this node has quorum; not for clusters with `two_node` or `wait_for_all`',
    configDefaults.stack.requireQuorum,
  ),
  attempts: count(
    'how often to start the stack as a whole; between two starts muster stops it, if that is safe',
    configDefaults.stack.attempts,
  ),
  onFailure: field(z.enum(['leave', 'stop']))(
    'after the last start of the stack has failed, `leave` the services as they are, or `stop` those that this run started, if that is safe',
    configDefaults.stack.onFailure,
  ),
  stagger: timeOrZero(
    'before each start of the stack, wait for a random part of this time, so that nodes do not start together',
    configDefaults.stack.stagger,
  ),
  followPeers: flag(
    'once corosync runs on a peer that may fence a late node, wait at most 10 s more for optional prerequisites',
    configDefaults.stack.followPeers,
  ),
  settle: timeOrZero('the run succeeds only if all services stay ready for this long', configDefaults.stack.settle),
  standby: field(z.enum(['keep', 'clear', 'leave']))(
    '`clear`: after muster has started pacemaker, take this node out of standby; `keep`: do not change standby; avoid `leave`, an old name for `clear`',
    configDefaults.stack.standby,
  ),
});

const rejoin = z.strictObject({
  afterUncleanShutdown: field(z.enum(['start', 'hold']))(
    'after a crash, fencing or power cut while the cluster was running: `start` it again, or `hold` the node until `muster release`',
    configDefaults.rejoin.afterUncleanShutdown,
  ),
  pause: timeOrZero(
    'after a crash or fencing, start the cluster no sooner than this after the boot; `deadline` begins then',
    configDefaults.rejoin.pause,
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

export const topLevelSchema = z.strictObject({
  version: field(version)('the version of the file format: `1`'),
  deadline: time(
    'how long one run waits for all prerequisites; at boot, further runs wait for the required ones without a limit',
    configDefaults.deadline,
  ),
  bootWait: time(
    'how long the rest of the boot waits for the cluster; then systemd continues, and muster keeps waiting',
    configDefaults.bootWait,
  ),
  onUnmet: annotateSchema(z.optional(z.enum(['first', 'all'])), {
    description: 'what to do if a required prerequisite is broken or late',
    default: configDefaults.onUnmet,
    values: {
      first: 'end the run at once',
      all: 'wait for the others too, so that the report lists everything that is missing',
    },
  }),
  implicit: flag('`false`: do not add the prerequisite `corosync-config: valid`', true),
  stack: field(stack)('how to start corosync and pacemaker together'),
  publish: flag(
    '`true`: publish the result of the run to all nodes, in the transient node attributes `muster-degraded`, `muster-unmet`, `muster-outcome` and `muster-time`',
    configDefaults.publish,
  ),
  rejoin: field(rejoin.check(withinNeedsCount))('whether this node rejoins the cluster after an unclean shutdown'),
  fallback: annotateSchema(z.optional(z.enum(['start', 'hold'])), {
    description: 'what a boot does if muster itself cannot run',
    default: configDefaults.fallback,
    values: {
      start: 'systemd starts the enabled cluster, without waiting for any prerequisite',
      hold: 'the cluster stays down on this node',
    },
  }),
  stopAfterPacemaker: annotateSchema(z.optional(z.array(unitNameSchema)), {
    description: 'units that systemd must stop only after pacemaker; muster does not wait for their state',
    examples: [['SAPNW1_00.service']],
  }),
  prerequisites: validatedSeparately('what must be there before corosync starts, as a list or by name'),
  services: validatedSeparately(
    'what to start, in this order; each service starts as soon as the one before it is active',
    configDefaults.services.map(unit => unit.replace('.service', '')),
  ),
});
export type TopLevelSettings = z.infer<typeof topLevelSchema>;

/** The fields that every kind of prerequisite has. */
export const commonPrerequisiteSchema = z.strictObject({
  description: field(z.string().check(z.maxLength(200)))('one line of text for reports'),
  timeout: time(
    'when to give up an optional prerequisite. For a required one it ends the run; at boot, the next run keeps waiting',
  ),
  required: flag('`false`: if it does not come, start the cluster without it; the run then ends `degraded`', true),
  after: names('names of prerequisites that must be met before muster checks this one', []),
  stable: timeOrZero('how long it must stay met without interruption', 0),
});

const pollingBackoff = z.strictObject({
  initial: interval('the first pause', configDefaults.polling.initial),
  max: interval('the longest pause; the same as `every`'),
  factor: factor('each pause is longer than the one before by this', configDefaults.polling.factor),
  jitter: flag(
    'shorten pauses at random, so that nodes do not check at the same moment',
    configDefaults.polling.jitter,
  ),
});
const serviceBackoff = z.strictObject({
  initial: timeOrZero('the first pause', configDefaults.backoff.initial),
  max: interval('the longest pause', configDefaults.backoff.max),
  factor: factor('each pause is longer than the one before by this', configDefaults.backoff.factor),
  jitter: flag('shorten pauses at random', configDefaults.backoff.jitter),
});
const initialNotAboveMax = z.refine<PartialSettings<BackoffSettings>>(
  ({ initial = 0, max = Infinity }) => initial <= max,
  {
    error: 'must not start with more than its `max`',
    path: ['initial'],
  },
);

/**
 * The fields `every` and `backoff`, which set the pauses between the checks of a polled prerequisite. The longest pause
 * is `every`, or its synonym `backoff.max`, which services use too.
 */
export const pollingSchema = z
  .strictObject({
    every: interval(
      'the longest pause between two checks; muster repeats an older check before it starts corosync',
      configDefaults.polling.every,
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
export const serviceNameSchema = annotateSchema(z.string(), {
  description: 'the service',
  pattern: serviceNameSchemaPattern,
  examples: ['corosync', 'corosync-qdevice', 'pacemaker', 'pcsd'],
});

export const serviceSchema = z.strictObject({
  unit: serviceNameSchema,
  attempts: count(
    'how often to start it, unless another attempt cannot help; for an optional corosync-qdevice `1`',
    configDefaults.attempts,
  ),
  backoff: field(serviceBackoff.check(initialNotAboveMax))('the pauses between attempts'),
  startTimeout: time(
    'how long the unit may take to become active; without it, its own `TimeoutStartSec=`, or at boot as long as systemd lets it start; for an optional corosync-qdevice `10s`',
  ),
  // `ready` holds a condition such as `{ tcp: … }`. The schema accepts any value, because `parseServices` validates it.
  ready: annotateSchema(z.optional(z.unknown()), {
    description: 'a kind with its fields, such as `{ tcp: "127.0.0.1:2224" }`, that decides when the service is ready',
    examples: [{ tcp: '127.0.0.1:2224' }],
  }),
  readyTimeout: time(
    'how long an active service may take to become ready; for an optional corosync-qdevice `30s`',
    configDefaults.readyTimeout,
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
type ServiceFields = z.infer<typeof serviceSchema>;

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
  settings: PartialSettings<BackoffSettings> = {},
  defaultValues: BackoffSettings = configDefaults.backoff,
): BackoffSettings {
  const initial = settings.initial ?? Math.min(defaultValues.initial, settings.max ?? Infinity);
  const {
    max = Math.max(defaultValues.max, initial),
    factor = defaultValues.factor,
    jitter = defaultValues.jitter,
  } = settings;
  return { initial, max, factor, jitter };
}

export function applyPollingDefaults({ every, backoff }: z.infer<typeof pollingSchema>): PollingSchedule {
  const defaultValues = { ...configDefaults.polling, max: configDefaults.polling.every };
  const { initial, factor, max, jitter } = applyBackoffDefaults({ max: every, ...backoff }, defaultValues);
  return { initial, factor, every: max, jitter };
}

/** Builds a service from the fields that the file gives and the defaults. `unit` is the name with its suffix. */
export function applyServiceDefaults(
  unit: string,
  settings: PartialSettings<ServiceFields>,
  ready?: Service['ready'],
): Service {
  // corosync-qdevice is optional by default, so that pacemaker starts even if it fails. A node without the quorum
  // device's vote is better than no node.
  const required = settings.required ?? unit !== qdevice;
  const unitDefaults = unit === qdevice && !required ? configDefaults.qdevice : undefined;
  return {
    unit,
    attempts: settings.attempts ?? unitDefaults?.attempts ?? configDefaults.attempts,
    backoff: applyBackoffDefaults(settings.backoff),
    startTimeout: settings.startTimeout ?? unitDefaults?.startTimeout,
    ready,
    readyTimeout: settings.readyTimeout ?? unitDefaults?.readyTimeout ?? configDefaults.readyTimeout,
    requires: settings.requires ?? [],
    required,
    evenIfHeld: settings.evenIfHeld ?? unit === 'pcsd.service',
  };
}
