/**
 * Defines the schema of a scenario file, the YAML that says which delays and failures occur in a simulated `muster up`.
 */
import * as z from 'zod/mini';
import { annotateSchema, durationSchema } from '../../lib/zod-helpers.ts';

const always = 'always';
const never = 'never';

const time = durationSchema(0);
/** Accepts a time, or `never` for something that does not happen. */
const timeOrNever = z.union([z.literal(never), time], { error: 'must be a time such as `30s`, or `never`' });

const turn = z.union([z.strictObject({ met: time }), z.strictObject({ lost: time }), z.strictObject({ fails: time })], {
  error: 'must be `{ met: TIME }`, `{ lost: TIME }` or `{ fails: TIME }`',
});

const course = annotateSchema(
  z.union([timeOrNever, z.array(turn).check(z.minLength(1))], {
    error: 'must be a time such as `30s`, `never`, or a list such as `[{ met: 1s }, { lost: 5s }, { met: 8s }]`',
  }),
  {
    description: 'when it is met, counted from the start of the run; a list if it comes and goes, or if its unit fails',
    examples: ['30s', never, [{ met: '1s' }, { lost: '5s' }, { met: '8s' }]],
  },
);

const flag = (description: string, usual: boolean) =>
  annotateSchema(z.optional(z.boolean({ error: 'must be `true` or `false`' })), { description, default: usual });

const badFailures = 'must be a number of starts, or `always`';

const service = z.strictObject({
  fails: annotateSchema(
    z.optional(z.union([z.literal(always), z.int(badFailures).check(z.gte(0), z.lte(1000))], badFailures)),
    { description: 'how many starts fail before one succeeds', default: 0, examples: [2, always] },
  ),
  takes: annotateSchema(z.optional(timeOrNever), { description: 'how long each start takes' }),
  ready: annotateSchema(z.optional(timeOrNever), { description: 'from active until it works' }),
  dies: annotateSchema(z.optional(time), {
    description: 'its process is killed this long after it became active, each time',
  }),
});

export const scenarioFileSchema = z.strictObject({
  scenario: annotateSchema(z.literal(1, { error: 'must be `1`: this muster knows no other version of scenarios' }), {
    description: 'the version of this format',
  }),
  prerequisites: annotateSchema(z.optional(z.record(z.string(), course)), {
    description: 'by name or unit; those that are not listed are met at once',
  }),
  services: annotateSchema(z.optional(z.record(z.string(), service)), {
    description: 'by name; those that are not listed start and work as usual',
  }),
  cluster: annotateSchema(
    z.optional(
      z.strictObject({
        quorate: flag('this node has quorum', true),
        waitForAll: flag('corosync waits until it has seen all nodes once', false),
        standby: flag('this node is in standby', false),
        maintenance: flag('the cluster is in maintenance mode', false),
        unclean: flag('its peers want this node fenced', false),
      }),
    ),
    { description: 'the state of the cluster' },
  ),
  shutdown: annotateSchema(z.optional(time), { description: 'when the system starts to shut down' }),
  interrupt: annotateSchema(z.optional(time), {
    description: 'when muster is told to stop, as by `systemctl stop muster`',
  }),
  bus: annotateSchema(
    z.optional(
      z.strictObject({ lost: time, back: timeOrNever }).check(
        z.refine(({ lost, back }) => back === never || back > lost, {
          error: 'must be later than `lost`',
          path: ['back'],
        }),
      ),
    ),
    { description: 'D-Bus goes away and comes back', examples: [{ lost: '5s', back: '9s' }] },
  ),
  seed: annotateSchema(z.optional(z.int().check(z.gte(0), z.lte(4_294_967_295))), {
    description: 'random seed; the same seed repeats the run',
    default: 1,
  }),
});
export type ScenarioFileFields = z.infer<typeof scenarioFileSchema>;
