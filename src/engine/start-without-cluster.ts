/** Starts the unit of a prerequisite, but not the services of the cluster that its unit file pulls in. */
import { isUp, type JobRequest, type UnitFacts } from '../systemd/systemd.ts';
import { unitsOf, type RunContext } from './context.ts';
import { requestStart } from './job.ts';

/** muster follows a unit's dependencies through at most this many units. The limit only prevents an endless loop. */
const mostUnits = 500;

/** Returns the first service of the cluster that even `requestWithoutCluster` would start with this unit. */
export async function clusterServiceNeededBy(context: RunContext, unit: UnitFacts): Promise<string | undefined> {
  const services = unitsOf(context.config);
  const seen = new Set([unit.name]);
  const needless = requestedServices(context, unit);
  let level = [unit];
  while (level.length > 0 && seen.size < mostUnits) {
    const found = level.find(({ id }) => services.includes(id));
    if (found) return found.id;
    const names = level.flatMap(facts =>
      dependencies(facts).filter(name => facts !== unit || !needless.includes(name)),
    );
    const unseen = names.filter(name => !seen.has(name) && seen.add(name));
    level = await Promise.all(unseen.map(name => context.ports.systemd.unit(name)));
  }
  return undefined;
}

export async function requestWithoutCluster(context: RunContext, unit: UnitFacts): Promise<JobRequest> {
  const needless = requestedServices(context, unit);
  if (needless.length === 0) return requestStart(context, unit.name);

  // systemd can leave out only all dependencies of a start, so muster requests the others by themselves.
  const { systemd } = context.ports;
  const others = [...unit.requires, ...unit.bindsTo, ...unit.wants].filter(name => !needless.includes(name));
  for (const other of await systemd.list(others)) if (!isUp(other)) await requestStart(context, other.name);
  context.stop.signal.throwIfAborted();
  const refused = await systemd.startAlone(unit.name);
  return refused ? { refused } : { job: await systemd.follow(unit.name) };
}

/** Returns the services of the cluster that the unit pulls in, although its unit file lets it start without them. */
function requestedServices({ config }: RunContext, { wants, requires, before, after }: UnitFacts): string[] {
  const wanted = wants.filter(name => !after.includes(name) && !requires.includes(name));
  const requiredLater = requires.filter(name => before.includes(name));
  return [...wanted, ...requiredLater].filter(name => unitsOf(config).includes(name));
}

function dependencies({ requires, requisite, bindsTo, wants }: UnitFacts): string[] {
  return [...requires, ...requisite, ...bindsTo, ...wants];
}
