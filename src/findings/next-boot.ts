/** Works out whether this node would start its cluster after an orderly reboot. */
import { isClusterDisabled } from '../boot/enabled.ts';
import { bootUnit } from '../boot/units.ts';
import { behindTheCluster, lastOfTheCluster } from '../cluster/units.ts';
import { behindTheGate } from '../config/behind-the-gate.ts';
import type { Config, Prerequisite } from '../config/config.ts';
import { guardUnit, type RejoinGuard } from '../engine/guard.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { joinNames, messageOf, mostNamed } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { whyEmergency } from '../reboot/emergency.ts';
import type { NextBoot } from '../reboot/next-boot.ts';
import { lost, notKnown, type Lost, type Outlook, type RunningNode } from '../reboot/outlook.ts';
import { startsAtBoot, whyUnusable } from '../reboot/units.ts';
import type { Report } from '../report/report.ts';
import { isUp } from '../systemd/systemd.ts';
import { checkResourceCircles } from './circular.ts';
import { look, type NodeFacts } from './node-facts.ts';
import { outlookOf, runningNodeFor } from './outlooks.ts';
import { checkDeadlock } from './units.ts';

export interface NextBootQuestion {
  readonly config: Config;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** True if the forecast also runs each `command:` and `corosync -t`, and waits longer for an answer. */
  readonly isThorough: boolean;
  /** The rejoin guard, set up to answer as it would at the next boot. */
  readonly guard: RejoinGuard;
  readonly lastBootRun: () => Promise<Report | undefined>;
}

/** Returns the time limit for one prerequisite. A connection to a server that is gone takes five seconds to fail. */
function patienceOf({ isThorough }: Pick<NextBootQuestion, 'isThorough'>): Milliseconds {
  return isThorough ? 30_000 : 7000;
}

/** The forecast gets this much more time for everything but the prerequisites, because a disk may hang. */
const forTheRest: Milliseconds = 3000;

/** Forecasts the next boot. Facts that cannot be read count as unknown, so it rejects only on abort. */
export async function forecastNextBoot(question: NextBootQuestion): Promise<NextBoot> {
  using asking = scope(question.signal);
  try {
    const limit = patienceOf(question) + forTheRest;
    const answer = await within(
      forecast({ ...question, signal: asking.signal }),
      limit,
      question.ports.clock,
      question.signal,
    );
    return answer === timedOut ? cannotTell(`no answer within ${formatDuration(limit)}`) : answer;
  } catch (error) {
    question.signal.throwIfAborted();
    return cannotTell(messageOf(error));
  }
}

export function cannotTell(reason: string): NextBoot {
  return { outcome: 'unknown', summary: 'this node may start, but muster cannot tell', reasons: [], unknown: [reason] };
}

async function forecast(question: NextBootQuestion): Promise<NextBoot> {
  const { config, ports, signal } = question;
  const facts = look(config, ports, { signal, network: ports.network });
  const last = lastOfTheCluster(facts.services) ?? facts.services[0] ?? bootUnit;
  const isClusterUp = isUp(await facts.unit(last));
  const nodeFor = runningNodeFor({ ...question, isClusterUp, unit: facts.unit });
  const [starter, obstacles, outlooks] = await Promise.all([
    whoStarts(last, facts, nodeFor()),
    reasonsToStayDown(question, nodeFor()),
    prerequisiteOutlooks(facts, nodeFor),
  ]);

  const losses = outlooks.flatMap(({ name, outlook }) => (outlook.is === 'lost' ? findingOf(outlook, name) : []));
  const doubts = outlooks.flatMap(({ name, outlook }) => (outlook.is === 'unknown' ? { name, ...outlook } : []));
  const unknown = doubts.map(({ name, reason }) => `${name}: ${reason}`);
  const reasons = [...obstacles, ...losses];
  const namesOf = (names: readonly string[]) => joinNames(names, mostNamed);

  if (starter.is === 'nobody')
    return {
      outcome: 'disabled',
      summary: 'nothing would start the cluster',
      reasons: [starter.finding, ...reasons],
      unknown,
    };

  // Without muster, no prerequisite counts. But corosync still needs what the implicit prerequisite checks.
  const lacksOwn = losses.some(({ prerequisite }) =>
    config.prerequisites.some(one => one.implicit && one.name === prerequisite),
  );
  if (obstacles.length > 0 || (starter.is === 'systemd' && lacksOwn))
    return { outcome: 'stays-down', summary: 'this node would stay down', reasons, unknown };
  if (starter.is === 'systemd')
    return { outcome: 'starts', summary: 'systemd starts the cluster without muster', reasons, unknown };

  if (losses.length > 0) {
    const summary = `this node would wait for ${namesOf(losses.map(({ prerequisite = '' }) => prerequisite))}`;
    return { outcome: 'waits', summary, reasons, unknown };
  }

  if (doubts.length === 0) return { outcome: 'starts', summary: 'this node starts', reasons, unknown };
  const condition = `${namesOf(doubts.map(({ name }) => name))} ${doubts.length === 1 ? 'is' : 'are'} met`;
  return {
    outcome: 'unknown',
    summary: `this node starts if ${condition}, which muster cannot tell`,
    reasons,
    unknown,
  };
}

function findingOf({ code, reason, remedy }: Lost, prerequisite: string): Finding {
  return { code, severity: 'warning', message: `${prerequisite}: ${reason}`, remedy, prerequisite };
}

type Starter = { readonly is: 'muster' | 'systemd' } | { readonly is: 'nobody'; readonly finding: Finding };

async function whoStarts(last: string, facts: NodeFacts, node: RunningNode): Promise<Starter> {
  const nobody = (message: string, remedy: string): Starter => ({
    is: 'nobody',
    finding: { code: 'not-at-boot', severity: 'note', message, remedy: `to start it at boot: ${remedy}` },
  });
  if (!(await startsAtBoot('multi-user.target', node)))
    return nobody(
      'the default target of systemd does not lead to multi-user.target',
      'systemctl set-default multi-user.target',
    );

  const { unitFileState, loadState } = await facts.unit(bootUnit);
  if (unitFileState === 'enabled' && loadState === 'loaded') {
    if (!(await isClusterDisabled(facts.config, { files: facts.files, systemd: facts }))) return { is: 'muster' };
    return nobody('the cluster is disabled on this node', 'systemctl enable pacemaker corosync');
  }
  if (await startsAtBoot(last, node)) return { is: 'systemd' };
  return nobody(`neither ${bootUnit} nor ${last} is enabled`, 'muster install');
}

/**
 * Finds what would keep the node down: a service that systemd would refuse, a boot that would stop early, or a hold.
 */
async function reasonsToStayDown({ config, guard }: NextBootQuestion, node: RunningNode): Promise<Finding[]> {
  const later = behindTheCluster(config.services);
  const needed = config.services.filter(service => service.required && !later.includes(service));
  const unusable = needed.map(async ({ unit }) => whyUnusable(await node.unit(unit), node));
  const outlooks = await Promise.all([...unusable, whyEmergency(node), holdOf(guard, node)]);
  const losses = outlooks.filter(outlook => outlook?.is === 'lost');
  return losses.map(({ code, reason, remedy }) => ({ code, severity: 'warning', message: reason, remedy }));
}

async function holdOf(guard: RejoinGuard, node: RunningNode): Promise<Lost | undefined> {
  const { held, trouble } = await guard.look();
  // A guard that watches the running cluster records its orderly stop, unless it cannot use its folder.
  if (held === undefined || (trouble === undefined && isUp(await node.unit(guardUnit)))) return undefined;
  return lost('would-be-held', `the rejoin guard would hold this node: ${held.reason}`, held.advice);
}

interface Named {
  readonly name: string;
  readonly outlook: Outlook;
}

/** Only a required prerequisite in front of corosync can keep the node down. */
async function prerequisiteOutlooks(facts: NodeFacts, nodeFor: (of: Prerequisite) => RunningNode): Promise<Named[]> {
  const behind = behindTheGate(facts.config);
  const required = facts.config.prerequisites.filter(one => one.required && !behind.has(one.name));
  // Reading the CIB is the slowest step, and the implicit prerequisite does not need it.
  const circles = required.every(({ implicit }) => implicit) ? Promise.resolve([]) : findCircles(facts);
  circles.catch(() => undefined);

  async function ask(prerequisite: Prerequisite, node: RunningNode): Promise<Outlook> {
    const circle = prerequisite.implicit
      ? undefined
      : (await circles).find(one => one.prerequisite === prerequisite.name);
    if (circle === undefined) return outlookOf(prerequisite, node);
    // The advice of the kind would be wrong here, because it would provide at boot what belongs to the cluster.
    const reason = circle.message.replace(`prerequisite ${prerequisite.name} `, 'it ');
    return circle.severity === 'error' ? lost(circle.code, reason, circle.remedy) : notKnown(reason);
  }

  return Promise.all(
    required.map(async prerequisite => {
      const node = nodeFor(prerequisite);
      const limit = patienceOf(node);
      const asking = ask(prerequisite, node).catch((error: unknown) => notKnown(messageOf(error)));
      const outlook = await within(asking, limit, node.ports.clock, node.signal);
      const silent = notKnown(`no answer within ${formatDuration(limit)}`);
      return { name: prerequisite.name, outlook: outlook === timedOut ? silent : outlook };
    }),
  );
}

/** Finds the prerequisites that wait for muster or for the cluster, and puts the errors first. */
async function findCircles(facts: NodeFacts): Promise<Finding[]> {
  const found = (await Promise.all([checkDeadlock(facts), checkResourceCircles(facts)])).flat();
  return [...found.filter(({ severity }) => severity === 'error'), ...found];
}
