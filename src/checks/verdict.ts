/** Works out whether this node would start its cluster after an orderly reboot. */
import { isClusterDisabled } from '../gate/enabled.ts';
import { bootUnit } from '../gate/units.ts';
import { behindTheCluster, lastOfTheCluster } from '../cluster/units.ts';
import { behindTheGate } from '../config/behind-the-gate.ts';
import type { Config, Prerequisite } from '../config/config.ts';
import { guardUnit, type RejoinGuard } from '../engine/guard.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { joinNames, messageOf, mostNamed } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { whyEmergency } from '../outlook/emergency.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import { lost, notKnown, type Lost, type Outlook, type RunningNode } from '../outlook/outlook.ts';
import { startsAtBoot, whyUnusable } from '../outlook/units.ts';
import type { Report } from '../report/report.ts';
import { isUp } from '../systemd/systemd.ts';
import { checkResourceCircles } from './file/circular.ts';
import { look, type NodeFacts } from './node-facts.ts';
import { outlookOf, runningNodeFor } from './boot/prerequisites.ts';
import { checkDeadlock } from './file/units.ts';

export interface NextBootQuestion {
  readonly config: Config;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /**
   * True if the forecast of the next boot also runs `command:` prerequisites and `corosync -t`, and allows each
   * prerequisite 30 seconds instead of 7.
   */
  readonly isThorough: boolean;
  /** Says whether muster would keep this node out of the cluster at the next boot because of a crash. */
  readonly guard: RejoinGuard;
  readonly lastBootRun: () => Promise<Report | undefined>;
}

/**
 * Returns how long the forecast of the next boot may check one prerequisite. Even the short limit exceeds the five
 * seconds that a connection to a dead server takes to fail.
 */
function patienceOf({ isThorough }: Pick<NextBootQuestion, 'isThorough'>): Milliseconds {
  return isThorough ? 30_000 : 7000;
}

/**
 * The time that the forecast of the next boot may take beyond checking prerequisites. It is limited, because reading a
 * disk may hang.
 */
const forTheRest: Milliseconds = 3000;

/**
 * Predicts whether this node would start its cluster after a reboot. An error or timeout gives the outcome `unknown`,
 * so the promise rejects only if the signal aborts.
 */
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

  // If systemd starts the cluster without muster, nothing waits for the prerequisites in muster.yaml. The one that
  // muster adds by itself still predicts a failure, because corosync cannot start without what it checks.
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
 * Finds what would keep the cluster down at the next boot, apart from prerequisites. That is a service that systemd
 * cannot start, a boot into emergency mode, or muster holding the node back after a crash.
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
  // muster-guard.service records a clean shutdown only when it stops, so a running node looks as if it had crashed.
  // muster ignores that, unless the unit cannot use its state folder and so could not record the shutdown.
  if (held === undefined || (trouble === undefined && isUp(await node.unit(guardUnit)))) return undefined;
  return lost('would-be-held', `the rejoin guard would hold this node: ${held.reason}`, held.advice);
}

interface Named {
  readonly name: string;
  readonly outlook: Outlook;
}

/**
 * Predicts for each required prerequisite whether it will be met at the next boot. It skips those that only services
 * after pacemaker need, because they cannot keep the cluster down.
 */
async function prerequisiteOutlooks(facts: NodeFacts, nodeFor: (of: Prerequisite) => RunningNode): Promise<Named[]> {
  const behind = behindTheGate(facts.config);
  const required = facts.config.prerequisites.filter(one => one.required && !behind.has(one.name));
  // Finding prerequisites that wait for the cluster itself means reading the CIB, which is slow. Skip that if only
  // muster's built-in prerequisite is required.
  const circles = required.every(({ implicit }) => implicit) ? Promise.resolve([]) : findCircles(facts);
  circles.catch(() => undefined);

  async function ask(prerequisite: Prerequisite, node: RunningNode): Promise<Outlook> {
    const circle = prerequisite.implicit
      ? undefined
      : (await circles).find(one => one.prerequisite === prerequisite.name);
    if (circle === undefined) return outlookOf(prerequisite, node);
    // Only the running cluster can meet this prerequisite, so report the circular wait. The usual advice, to set up the
    // missing mount or unit at boot, would be wrong for a cluster resource.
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
