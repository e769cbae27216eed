/** The fields of the file that do not depend on a kind, with every default. */
import * as z from 'zod/mini';
import type { Polling } from '../kinds/condition.ts';
import { servicePattern } from '../kinds/fields.ts';
import { unitName } from '../kinds/unit.ts';
import { writeDuration, type Milliseconds } from '../lib/duration.ts';
import { duration, noted } from '../lib/schema.ts';
import type { Backoff, Rejoin, Stack } from './config.ts';

const minute: Milliseconds = 60_000;
/** Shorter than this is a busy loop. */
const shortestInterval: Milliseconds = 10;

/** Casts the vote of the quorum device: a node works without it, only with one vote less. */
export const qdeviceUnit = 'corosync-qdevice.service';

export const defaults = {
  deadline: 10 * minute,
  onUnmet: 'first' as const,
  services: ['corosync.service', 'pacemaker.service', 'pcsd.service'],
  attempts: 3,
  backoff: { initial: 2000, max: 30_000, factor: 2, jitter: true } satisfies Backoff,
  readyTimeout: 3 * minute,
  /** Between corosync and pacemaker nothing may take long; and systemd itself starts it again (Restart=on-failure). */
  qdevice: { unit: qdeviceUnit, attempts: 1, startTimeout: 10_000, readyTimeout: 30_000 },
  required: (unit: string) => unit !== qdeviceUnit,
  evenIfHeld: (unit: string) => unit === 'pcsd.service',
  polling: { initial: 250, factor: 1.5, every: 2000, jitter: true } satisfies Polling,
  stack: {
    stopLoneCorosync: true,
    requireQuorum: false,
    attempts: 1,
    onFailure: 'leave',
    stagger: 0,
    settle: 0,
    standby: 'keep',
  } satisfies Stack,
  publish: false,
  rejoin: { afterUncleanShutdown: 'start', maxUncleanBoots: undefined, within: undefined, pause: 0 } satisfies Rejoin,
};

export const longestName = 64;
/** Of a prerequisite. */
export const prerequisiteName = new RegExp(`^[A-Za-z0-9][A-Za-z0-9_.-]{0,${longestName - 1}}$`);
export const mostPrerequisites = 5000;

const factor = z.number().check(z.gte(1), z.lte(10));
const interval = duration(shortestInterval);

const versionField = z.literal([1, '1'], { error: 'must be `1`: this muster knows no other version of the file' });

/** `prerequisites` and `services` are read entry by entry. */
export const topFields = z.strictObject({
  version: noted(z.optional(versionField), { description: 'the version of the file format: `1`' }),
  deadline: noted(z.optional(duration()), {
    description: 'time limit for all prerequisites together; when it passes, the run ends `late`',
    default: writeDuration(defaults.deadline),
  }),
  onUnmet: noted(z.optional(z.enum(['first', 'all'])), {
    description: 'what to do if a required prerequisite is broken or late',
    default: defaults.onUnmet,
    values: {
      first: 'end the run at once',
      all: 'wait for the others too, so that the report lists everything that is missing',
    },
  }),
  implicit: noted(z.optional(z.boolean()), {
    description: '`false`: do not add the prerequisite `corosync-config: valid`',
    default: true,
  }),
  stack: noted(
    z.optional(
      z.strictObject({
        stopLoneCorosync: noted(z.optional(z.boolean()), {
          description:
            'if pacemaker does not start, stop the corosync that this run started, because a node without pacemaker should not vote',
          default: defaults.stack.stopLoneCorosync,
        }),
        requireQuorum: noted(z.optional(z.boolean()), {
          description:
            'corosync is ready only if this node has quorum; not for clusters with `two_node` or `wait_for_all`',
          default: defaults.stack.requireQuorum,
        }),
        attempts: noted(z.optional(z.int().check(z.gte(1), z.lte(100))), {
          description: 'how often to start the stack as a whole; between two attempts muster stops it, if that is safe',
          default: defaults.stack.attempts,
        }),
        onFailure: noted(z.optional(z.enum(['leave', 'stop'])), {
          description:
            'after the last attempt has failed, `leave` the services as they are, or `stop` those that this run started, if that is safe',
          default: defaults.stack.onFailure,
        }),
        stagger: noted(z.optional(duration(0)), {
          description:
            'before each start of the stack, wait for a random part of this time, so that nodes do not start together',
          default: writeDuration(defaults.stack.stagger),
        }),
        settle: noted(z.optional(duration(0)), {
          description: 'the run succeeds only if all services stay ready for this long',
          default: writeDuration(defaults.stack.settle),
        }),
        standby: noted(z.optional(z.enum(['keep', 'leave'])), {
          description:
            '`leave`: after muster has started pacemaker, take this node out of standby; `keep`: do not change standby',
          default: defaults.stack.standby,
        }),
      }),
    ),
    { description: 'how to start corosync and pacemaker together' },
  ),
  publish: noted(z.optional(z.boolean()), {
    description:
      '`true`: publish the result of the run to all nodes, in the transient node attributes `muster-degraded`, `muster-unmet`, `muster-outcome` and `muster-time`',
    default: defaults.publish,
  }),
  rejoin: noted(
    z.optional(
      z
        .strictObject({
          afterUncleanShutdown: noted(z.optional(z.enum(['start', 'hold'])), {
            description:
              'after a crash, fencing or power cut while the cluster was running: `start` it again, or `hold` the node until `muster release`',
            default: defaults.rejoin.afterUncleanShutdown,
          }),
          pause: noted(z.optional(duration(0)), {
            description:
              'after a crash or fencing, start the cluster no sooner than this after the boot; `deadline` begins then',
            default: writeDuration(defaults.rejoin.pause),
          }),
          maxUncleanBoots: noted(z.optional(z.int().check(z.gte(1), z.lte(100))), {
            description:
              'how many times in a row the cluster may start after an unclean shutdown; the next boot is held, which ends a fence loop',
          }),
          within: noted(z.optional(duration()), {
            description:
              '`maxUncleanBoots` counts only unclean shutdowns within this time; without it, all since the last clean one',
          }),
        })
        .check(
          z.refine(given => given.within === undefined || given.maxUncleanBoots !== undefined, {
            error: 'says how far back `maxUncleanBoots` counts: give that too',
            path: ['within'],
          }),
        ),
    ),
    { description: 'whether this node rejoins the cluster after an unclean shutdown' },
  ),
  stopAfterPacemaker: noted(z.optional(z.array(unitName)), {
    description: 'units that systemd must stop only after pacemaker; muster does not wait for their state',
    examples: [['SAPNW1_00.service']],
  }),
  prerequisites: noted(z.optional(z.unknown()), {
    description: 'what must be there before corosync starts: for each, a name of your choice and one kind',
  }),
  services: noted(z.optional(z.unknown()), {
    description: 'what to start, in this order; each service starts as soon as the one before it is active',
    default: defaults.services.map(unit => unit.replace('.service', '')),
  }),
});
export type TopFields = z.infer<typeof topFields>;

const backoffOrder = z.refine<{ initial?: Milliseconds | undefined; max?: Milliseconds | undefined }>(
  given => given.initial === undefined || given.max === undefined || given.initial <= given.max,
  { error: 'must not start with more than its `max`', path: ['initial'] },
);

/** Of every kind of prerequisite. */
export const commonFields = z.strictObject({
  description: noted(z.optional(z.string().check(z.maxLength(200))), {
    description: 'one line of text for reports',
  }),
  timeout: noted(z.optional(duration()), {
    description: 'how long to wait until it is first met; after that, or without `timeout`, only `deadline` applies',
  }),
  required: noted(z.optional(z.boolean()), {
    description: '`false`: if it does not come, start the cluster without it; the run then ends `degraded`',
    default: true,
  }),
  after: noted(z.optional(z.array(z.string())), {
    description: 'names of prerequisites that must be met before muster checks this one',
    default: [],
  }),
  stable: noted(z.optional(duration(0)), {
    description: 'how long it must stay met without interruption',
    default: '0s',
  }),
});

/** Of the kinds that look again by themselves. `max` is another word for `every`, as in the services' backoff. */
export const pollingFields = z
  .strictObject({
    every: noted(z.optional(interval), {
      description: 'the longest pause between two checks; muster repeats an older check before it starts corosync',
      default: writeDuration(defaults.polling.every),
    }),
    backoff: noted(
      z.optional(
        z
          .strictObject({
            initial: noted(z.optional(interval), {
              description: 'the first pause',
              default: writeDuration(defaults.polling.initial),
            }),
            max: noted(z.optional(interval), { description: 'the longest pause; the same as `every`' }),
            factor: noted(z.optional(factor), {
              description: 'each pause is longer than the one before by this',
              default: defaults.polling.factor,
            }),
            jitter: noted(z.optional(z.boolean()), {
              description: 'shorten pauses at random, so that nodes do not check at the same moment',
              default: defaults.polling.jitter,
            }),
          })
          .check(backoffOrder),
      ),
      { description: 'the pauses between checks until it is met' },
    ),
  })
  .check(
    z.refine(given => given.every === undefined || given.backoff?.max === undefined, {
      error: 'says the same as `every`: give one of the two',
      path: ['backoff', 'max'],
    }),
    z.refine(
      given =>
        given.every === undefined || given.backoff?.initial === undefined || given.backoff.initial <= given.every,
      { error: 'must not be longer than `every`', path: ['backoff', 'initial'] },
    ),
  );

/** A service of systemd's; `.service` is added to a name without it, and a template needs its instance. */
export const serviceName = noted(z.string(), {
  description: 'the service',
  pattern: servicePattern,
  examples: ['corosync', 'corosync-qdevice', 'pacemaker', 'pcsd'],
});

/** `ready` holds a kind and is read apart. */
export const serviceFields = z.strictObject({
  unit: serviceName,
  attempts: noted(z.optional(z.int().check(z.gte(1), z.lte(100))), {
    description: 'how often to start it, unless another attempt cannot help; for corosync-qdevice `1`',
    default: defaults.attempts,
  }),
  backoff: noted(
    z.optional(
      z
        .strictObject({
          initial: noted(z.optional(duration(0)), {
            description: 'the first pause',
            default: writeDuration(defaults.backoff.initial),
          }),
          max: noted(z.optional(interval), {
            description: 'the longest pause',
            default: writeDuration(defaults.backoff.max),
          }),
          factor: noted(z.optional(factor), {
            description: 'each pause is longer than the one before by this',
            default: defaults.backoff.factor,
          }),
          jitter: noted(z.optional(z.boolean()), {
            description: 'shorten pauses at random',
            default: defaults.backoff.jitter,
          }),
        })
        .check(backoffOrder),
    ),
    { description: 'the pauses between attempts' },
  ),
  startTimeout: noted(z.optional(duration()), {
    description:
      'how long the unit may take to become active; without it, its own `TimeoutStartSec=`, for corosync-qdevice `10s`',
  }),
  ready: noted(z.optional(z.unknown()), {
    description: 'a kind with its fields, such as `{ tcp: "127.0.0.1:2224" }`, that decides when the service is ready',
    examples: [{ tcp: '127.0.0.1:2224' }],
  }),
  readyTimeout: noted(z.optional(duration()), {
    description: 'how long an active service may take to become ready; for corosync-qdevice `30s`',
    default: writeDuration(defaults.readyTimeout),
  }),
  requires: noted(z.optional(z.array(z.string())), {
    description:
      'names of prerequisites that only this service needs. After pacemaker, the service waits for them and corosync does not. Other services cannot wait by themselves, so muster waits before corosync',
    default: [],
  }),
  required: noted(z.optional(z.boolean()), {
    description:
      '`false`: if it fails, continue with the next service; the run then ends `degraded`. Without it `true`, for corosync-qdevice `false`',
  }),
  evenIfHeld: noted(z.optional(z.boolean()), {
    description:
      '`true`: start it even if the run ends held, late, failed or broken, once its `requires` are met. Without it `false`, for pcsd `true`',
  }),
});
export type ServiceFields = z.infer<typeof serviceFields>;

/** The longest interval follows the first one up, and the first one follows the longest down, where only one is given. */
export function pollingFrom(given: z.infer<typeof pollingFields>): Polling {
  const longest = given.every ?? given.backoff?.max;
  const initial = given.backoff?.initial ?? Math.min(defaults.polling.initial, longest ?? Infinity);
  return {
    initial,
    factor: given.backoff?.factor ?? defaults.polling.factor,
    every: longest ?? Math.max(defaults.polling.every, initial),
    jitter: given.backoff?.jitter ?? defaults.polling.jitter,
  };
}

export function backoffFrom(given: ServiceFields['backoff'] = {}): Backoff {
  const initial = given.initial ?? Math.min(defaults.backoff.initial, given.max ?? Infinity);
  return {
    initial,
    max: given.max ?? Math.max(defaults.backoff.max, initial),
    factor: given.factor ?? defaults.backoff.factor,
    jitter: given.jitter ?? defaults.backoff.jitter,
  };
}
