/** Turns a seed into what an administrator, or bad luck, does to a node that waits for its SAN. */
import { below, choose, generator } from '../../config/fuzz/random.ts';

/** `cluster` is what pcs asks of systemd. play.sh has the commands, and site.ts the units. */
const clusterStarts = ['start pacemaker', 'start cluster'] as const;
const clusterStops = ['stop pacemaker', 'stop corosync', 'stop cluster'] as const;
const siteStops = ['stop app', 'stop db', 'stop shop', 'stop web', 'stop needer'] as const;
const siteStarts = ['start app', 'start db', 'start shop', 'start web'] as const;
const mishaps = ['kill muster', 'kill watcher', 'kill gate', 'restart muster'] as const;
const reloads = ['reload systemd', 'reexec systemd', 'reload muster'] as const;

/** A group that is listed twice is chosen twice as often. */
const groups = [
  clusterStarts,
  clusterStops,
  siteStops,
  siteStops,
  siteStarts,
  mishaps,
  mishaps,
  reloads,
  ['provide san'],
] as const;
export type Action = (typeof groups)[number][number];

const moments = ['boot-waits', 'before-parking', 'during-parking', 'after-parking'] as const;
export type Moment = (typeof moments)[number];

/** The first declares a conflict with pacemaker. pacemaker declares one with the second, and requires the third. */
const stoppers = ['maintenance', 'backup', 'store'] as const;

const pausesMs = [0, 0, 20, 100, 300, 700, 1200, 2500];

export interface Sequence {
  readonly seed: number;
  /** When the first action comes. */
  readonly moment: Moment;
  /** True if the file lists slow services around the daemons. The SAN then comes first, so that the actions meet them. */
  readonly hasServices: boolean;
  /** With `other`, play.sh reaches the same ends by other commands, such as `muster down` or a conflicting unit. */
  readonly commands: 'plain' | 'other';
  /** The unit through which the other commands stop pacemaker. */
  readonly stopper: (typeof stoppers)[number];
  /** Each pause follows its action. */
  readonly steps: readonly { readonly action: Action; readonly pauseMs: number }[];
}

export function generateSequence(seed: number): Sequence {
  const random = generator(seed);
  const moment = choose(moments, random);
  const steps = Array.from({ length: 2 + below(4, random) }, () => ({
    action: choose<Action>(choose(groups, random), random),
    pauseMs: choose(pausesMs, random),
  }));
  const hasServices = below(3, random) === 2;
  if (hasServices) steps.unshift({ action: 'provide san', pauseMs: below(3000, random) });
  const commands = choose(['plain', 'plain', 'other'] as const, random);
  return { seed, moment, hasServices, commands, stopper: choose(stoppers, random), steps };
}

export function describeSequence({ seed, moment, hasServices, commands, stopper, steps }: Sequence): string {
  const actions = steps.map(({ action, pauseMs }) => `${action} (${pauseMs}ms)`).join(', ');
  const how = commands === 'other' ? `other commands and ${stopper}` : 'plain commands';
  return `seed ${seed}, ${moment}${hasServices ? ', with services' : ''}, ${how}: ${actions}`;
}
