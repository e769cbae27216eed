/** How a node is at this moment, in one line, and what to do: by its daemons, its boot unit and, where that still holds, its last run. */
import type { Outcome } from '../../engine/event.ts';
import { joinNames, shortList } from '../../lib/words.ts';
import { typed } from '../../systemd/unit-name.ts';
import type { Verdict } from '../lane.ts';
import type { Report } from '../report.ts';
import type { BootFailure, BootUnit, FileView, LiveDaemon, SecondLook, StatusView } from '../status-view.ts';
import { attentionOf, meaningOf, obstacleWords, outcomeMeaning, verdictOf } from './outcome.ts';

export interface Headline {
  /** In capitals what is so now: `READY`, `NO RUN`, `NOT WORKING`. */
  readonly word: string;
  readonly verdict: Verdict;
  /** `on n1`, `in this boot on n1`; empty: here. */
  readonly where: string;
  readonly message: string;
  /** Empty: the message says it. */
  readonly why: string;
  /** Empty: nothing has to be done. */
  readonly remedy: string;
  /** It is what the last run found, which is so still. */
  readonly isOfRun: boolean;
  /** It reports a problem in the file. */
  readonly isOfFile?: boolean;
  /** The message limits the word: `READY, but`. */
  readonly isImpeded?: boolean;
}

/** Of a node on which no run is in progress. */
export function headlineOf(view: StatusView): Headline {
  const attention = needsAttention(view);
  if (attention) return attention;
  const head = withoutRun(view) ?? changedSince(view) ?? lookedAgain(view, ofRun(view));
  return view.obstacles.length === 0 || view.running ? head : withObstacles(head, view);
}

function withObstacles(head: Headline, { obstacles, daemons, optional }: StatusView): Headline {
  const { effect, why, remedy } = obstacleWords(obstacles);
  const isImpeded = allWork(daemons.filter(({ unit }) => !optional.includes(unit)));
  const joined = (...parts: string[]) => parts.filter(part => part !== '').join('; ');
  return {
    ...head,
    isImpeded: isImpeded && head.word !== 'NO RUN',
    verdict: head.verdict === 'good' ? 'doubtful' : head.verdict,
    message: isImpeded ? effect : joined(head.message, effect),
    why: joined(why, head.verdict === 'good' ? '' : head.why),
    remedy: joined(remedy, head.remedy),
  };
}

/** Corrects the words of the last run by what muster has just checked. */
function lookedAgain(view: StatusView, head: Headline): Headline {
  const { report, daemons, again, bootUnit } = view;
  if (!report?.outcome || report.outcome === 'interrupted') return head;
  if (wasGood(report.outcome)) return daemons.length === 0 ? head : afterGoodRun(view, report, head);
  const then = bootUnit?.isStarting === true ? 'muster.service keeps trying by itself until it works' : 'muster up';
  const culprit = daemons.find(({ unit }) => unit === report.diagnosis?.culprit);
  const facts = again.map(({ fact }) => fact).filter(fact => fact !== '');
  const bad = daemons.filter(daemon => !works(daemon) && !view.finished.includes(daemon.unit));
  if (again.length === 0) {
    if (culprit?.ready === true && bad.length > 0) return byDaemons(view, bad);
    if (culprit?.ready === false) return { ...head, why: `${culprit.unit} is still not ready: ${culprit.detail}` };
    return { ...head, why: `in the last run, ${head.why}` };
  }
  const left = again.filter(({ isOver }) => !isOver);
  if (left.length === 0) {
    const why = `what stopped the last run is gone: ${joinNames(facts, 5)}`;
    return bad.length > 0 ? { ...byDaemons(view, bad), why, remedy: then } : working(view);
  }
  if (facts.length === 0) return head;
  const hint = left[0]?.hint ?? toCheck(left);
  return {
    ...head,
    why: shortList(
      left.map(look => factOf(look, report)),
      5,
      '; ',
    ),
    remedy: `${hint}; then: ${then}`,
  };
}

/** The obstacles of that time may be gone, and something optional may have come. */
function afterGoodRun({ daemons, again }: StatusView, report: Report, head: Headline): Headline {
  const past = obstacleWords(report.findings);
  if (daemons.some(isUnchecked)) {
    const message = `${past.effect}; that was at the end of the last run, and the current state is unknown`;
    return past.effect === ''
      ? head
      : { ...head, isImpeded: true, message, why: past.why, remedy: 'as root: muster status' };
  }
  const lacked = daemons.filter(({ unit }) => report.services.some(one => one.unit === unit && one.state !== 'ready'));
  const lacking = lacked.filter(daemon => !isProvedNow(daemon, report)).map(({ unit }) => unit);
  if (past.effect === '' && lacking.length === lacked.length && !again.some(({ isOver }) => isOver)) return head;
  const left = again.filter(({ isOver }) => !isOver);
  const missing = [...left.flatMap(({ name }) => name ?? []), ...lacking];
  if (missing.length === 0) {
    const isOfRun = report.outcome === 'ready';
    return { ...head, word: 'READY', verdict: 'good', message: outcomeMeaning.ready, why: '', remedy: '', isOfRun };
  }
  return {
    ...head,
    message: `every required service works; missing: ${joinNames(missing, 5)}`,
    why: shortList(
      [...left.map(look => factOf(look, report)), ...lacking.map(unit => `${unit} does not work`)],
      5,
      '; ',
    ),
    remedy: left.length > 0 ? toCheck(left) : 'muster up',
  };
}

function factOf({ name, fact }: SecondLook, { prerequisites }: Report): string {
  return fact || `${name ?? ''} is not met: ${prerequisites.find(one => one.name === name)?.detail ?? ''}`;
}

function toCheck(looks: readonly SecondLook[]): string {
  return `see what is missing: muster check ${looks
    .slice(0, 5)
    .map(({ name }) => name)
    .join(' ')}`;
}

/** True if it runs, but muster could not ask it, for example without root. */
export function isUnchecked({ ready, detail }: LiveDaemon): boolean {
  return ready === undefined && detail !== '';
}

/** The last run is one of this boot. */
export function isOfThisBoot({ report, bootId }: Pick<StatusView, 'report' | 'bootId'>): boolean {
  return report !== undefined && report.bootId === bootId;
}

const attentionWords = { stranded: 'STRANDED', gap: 'IN BETWEEN', 'no-corosync': 'NO COROSYNC' } as const;

function needsAttention({ daemons, running }: StatusView): Headline | undefined {
  const attention = attentionOf({ daemons, inProgress: running !== undefined });
  if (!attention) return undefined;
  const { is, message, remedy } = attention;
  const verdict = is === 'gap' ? 'doubtful' : 'bad';
  return { word: attentionWords[is], verdict, where: '', message, why: '', remedy, isOfRun: false };
}

/** No run of this boot is known, or muster.service failed later without one, as with a file that is invalid. */
function withoutRun(view: StatusView): Headline | undefined {
  const { host, bootUnit, file, daemons } = view;
  const failure = failureWithoutRun(view);
  const isFirst = !isOfThisBoot(view);
  if (!isFirst && !failure) return undefined;
  if (view.isUnseen && !failure) return unseenRun(view);
  const works = allWork(daemons);
  const isNew =
    works && !failure && bootUnit?.isEnabled === true && !bootUnit.isStarting && bootUnit.active !== 'active';
  const facts = isNew
    ? ['muster starts the cluster from the next boot on', 'every service works now']
    : [...unitWords(bootUnit, failure), ...(works ? ['every service works anyway'] : [])];
  return {
    word: 'NO RUN',
    verdict: failure || file.is === 'invalid' ? 'bad' : 'doubtful',
    where: isFirst ? `in this boot on ${host}` : `at the last start on ${host}`,
    message: facts.join('; '),
    ...whyWithoutRun(view, failure),
    isOfRun: false,
  };
}

function unseenRun({ host }: StatusView): Headline {
  const message = 'only root can see whether there was a run in this boot';
  const where = `on ${host}`;
  return {
    word: 'UNKNOWN',
    verdict: 'doubtful',
    where,
    message,
    why: '',
    remedy: 'as root: muster status',
    isOfRun: false,
  };
}

/** A failure of the boot unit that the last run of this boot does not account for: there is none, or it ended before. */
function failureWithoutRun(view: StatusView): BootFailure | undefined {
  const { bootUnit, report, writtenAtMs } = view;
  const failure = bootUnit?.failure;
  if (!failure || !report || !isOfThisBoot(view)) return failure;
  const isItsOwn = report.trigger === 'boot' && (report.exitCode === null || report.exitCode === failure.exitStatus);
  return isItsOwn || writtenAtMs === undefined || failure.at < writtenAtMs ? undefined : failure;
}

function unitWords(unit: BootUnit | undefined, failure: BootFailure | undefined): string[] {
  if (failure) return [`muster.service ${failure.how}`];
  if (!unit) return [];
  if (!unit.isInstalled) return ['muster.service is not installed'];
  if (unit.isStarting) return ['muster.service is starting'];
  if (unit.active === 'active') return ['muster.service has run, but its report is lost'];
  return [unit.isEnabled ? 'muster.service was not started' : 'muster.service is not enabled'];
}

const invalidFile = 78;

type WhyAndRemedy = Pick<Headline, 'why' | 'remedy' | 'isOfFile'>;

function whyWithoutRun(view: StatusView, failure: BootFailure | undefined): WhyAndRemedy {
  const { bootUnit, file, daemons, sawSystemd } = view;
  const fileWhy = fileWords(file);
  if (failure && (failure.exitStatus !== invalidFile || !fileWhy)) {
    if (failure.exitStatus === invalidFile)
      return { why: 'the file was invalid at that time and is valid now', remedy: 'systemctl start muster' };
    return { why: '', remedy: 'see its messages: journalctl -b -u muster' };
  }
  if (fileWhy) return fileWhy;
  if (bootUnit?.isStarting === true || !sawSystemd) return { why: '', remedy: '' };
  const up = allWork(daemons) ? '' : 'muster up';
  if (view.isDisabled === true)
    return {
      why: 'the cluster is disabled on this node',
      remedy: `to start at each boot: systemctl enable pacemaker corosync${up ? `; now: ${up}` : ''}`,
    };
  if (!bootUnit || (bootUnit.isInstalled && bootUnit.isEnabled)) return { why: '', remedy: up };
  return {
    why: '',
    remedy: `to start at each boot: muster install${up ? `; only now: ${up}` : ''}`,
  };
}

function fileWords(file: FileView): WhyAndRemedy | undefined {
  if (file.is === 'missing') return { why: `there is no file yet (${file.path})`, remedy: 'muster init' };
  return file.is === 'invalid'
    ? { why: `the file has ${file.problem}`, remedy: 'muster check', isOfFile: true }
    : undefined;
}

/** What is so now is not what the run found: the daemons tell. */
function changedSince(view: StatusView): Headline | undefined {
  const { report, daemons, finished } = view;
  if (!report?.outcome) return undefined;
  if (!wasGood(report.outcome)) {
    const isProved =
      daemons.length > finished.length &&
      daemons.every(daemon => isProvedNow(daemon, report) || finished.includes(daemon.unit));
    return isProved ? working(view) : undefined;
  }
  // A degraded run has already reported what is missing, and a oneshot may have finished.
  const isKnown = ({ unit }: LiveDaemon) =>
    report.services.some(service => service.unit === unit && (service.state !== 'ready' || finished.includes(unit)));
  const bad = daemons.filter(daemon => !works(daemon) && !isKnown(daemon));
  return bad.length === 0 ? undefined : byDaemons(view, bad);
}

function working({ host }: StatusView): Headline {
  const message = 'every service works now';
  return { word: 'WORKING', verdict: 'good', where: `on ${host}`, message, why: '', remedy: '', isOfRun: false };
}

function byDaemons({ host, daemons, fall }: StatusView, bad: readonly LiveDaemon[]): Headline {
  const isDown = stackOf(daemons).length > 0 && stackOf(daemons).every(({ active }) => active === 'inactive');
  return {
    word: isDown ? 'DOWN' : 'NOT WORKING',
    verdict: isDown ? 'doubtful' : 'bad',
    where: `on ${host}`,
    message: describeDaemons(bad),
    why: fall?.why ?? '',
    remedy: fall ? `${fall.remedy}; then: ${remedyFor(bad)}` : remedyFor(bad),
    isOfRun: false,
  };
}

/** `corosync and pacemaker are inactive; pcsd: it does not answer`. */
function describeDaemons(bad: readonly LiveDaemon[]): string {
  const nameOf = ({ unit }: LiveDaemon) => unit.replace(/\.service$/, '');
  const groups = Map.groupBy(bad, ({ active }) => active);
  return [...groups]
    .flatMap(([active, daemons]) => {
      if (active === 'active') return daemons.map(daemon => `${nameOf(daemon)}: ${daemon.detail}`);
      return `${joinNames(daemons.map(nameOf))} ${daemons.length === 1 ? 'is' : 'are'} ${active}`;
    })
    .join('; ');
}

function remedyFor(bad: readonly LiveDaemon[]): string {
  const changing = bad.find(({ active }) => active.endsWith('ing'));
  if (changing) return `see what it waits for: systemctl status ${typed(changing.unit)}`;
  return bad.some(({ active }) => active === 'active')
    ? 'muster up, which waits for it and reports why it is not ready; if it hangs: muster up --recover'
    : 'muster up';
}

function ofRun({ host, report, daemons, bootUnit }: StatusView): Headline {
  const where = `on ${host}`;
  if (!report?.outcome) {
    const last = report?.reason ?? '';
    const message = `muster was killed or the machine went down${last === '' ? '' : `; last state: ${last}`}`;
    // systemd begins a run of the boot unit again that crashed, and no other one.
    const remedy =
      bootUnit?.isStarting === true
        ? 'nothing, because muster.service keeps trying by itself until it works'
        : 'muster up, which continues from the current state';
    return { word: 'ENDED WITHOUT A REPORT', verdict: 'doubtful', where, message, why: '', remedy, isOfRun: true };
  }
  const { outcome, reason, advice } = report;
  const cause = report.diagnosis?.cause;
  const then =
    wasGood(outcome) && daemons.length === 0
      ? '; that was at the end of the last run, and the current state is unknown'
      : '';
  return {
    word: then ? outcome : outcome.toUpperCase(),
    verdict: verdictOf(outcome),
    where,
    message: `${meaningOf(outcome, report)}${then}`,
    why: cause ? `${cause.message} [${cause.code}]; ${reason}` : reason,
    remedy: advice,
    isOfRun: true,
  };
}

function wasGood(outcome: Outcome): boolean {
  return outcome === 'ready' || outcome === 'degraded';
}

function allWork(daemons: readonly LiveDaemon[]): boolean {
  return daemons.length > 0 && daemons.every(works);
}

/** Of a service that is not asked anything now, systemd's word is all there is; that of the run counts more where it did ask. */
function isProvedNow({ unit, active, ready, detail }: LiveDaemon, { services }: Report): boolean {
  const then = services.find(service => service.unit === unit)?.state;
  const isBelieved = ready === undefined && detail === '' && then !== 'active' && then !== 'failed';
  return active === 'active' && (ready === true || isBelieved);
}

/** If muster could not check it, for example without root, systemd's state counts. */
export function works({ active, ready }: LiveDaemon): boolean {
  return active === 'active' && ready !== false;
}

const stack: readonly string[] = ['corosync.service', 'pacemaker.service', 'pacemaker_remote.service'];

function stackOf(daemons: readonly LiveDaemon[]): LiveDaemon[] {
  return daemons.filter(({ unit }) => stack.includes(unit));
}
