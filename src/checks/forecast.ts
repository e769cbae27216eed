/** Runs the checks that decide about the next boot. Every verb gets its verdict here, from the same rows. */
import { scope, timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import { bootNodeOf, patienceOf, type BootNode, type BootQuestion } from './boot/boot-node.ts';
import { checks, type Row } from './list.ts';
import { remembered } from './memo.ts';
import { look } from './node-facts.ts';
import { isFinding, isReason, type Checked } from './result.ts';
import { ask, describeFailures, findingsByHand, listFindings, settle } from './run.ts';
import { cannotTell, verdictOf, withoutConsequences } from './verdict.ts';

export interface Forecast {
  readonly nextBoot: NextBoot;
  /** All findings, with the reasons of the verdict. */
  readonly findings: readonly Finding[];
}

/** A check gets this much beyond its patience, so that it can say itself which of its questions hangs. */
const grace: Milliseconds = 3000;

/** An error or a timeout gives the outcome `unknown`, so this rejects only on abort. */
export async function forecast(question: BootQuestion, wanted: 'verdict' | 'everything'): Promise<Forecast> {
  const { config, ports, signal } = question;
  using asking = scope(signal);
  try {
    const node = await inTime(bootNodeOf({ ...question, signal: asking.signal }), question);
    const advising = checks.filter(row => wanted === 'everything' && 'advises' in row);
    const [decided, advised] = await Promise.all([decide(node), run(advising, node)]);
    signal.throwIfAborted();
    return conclude(decided, advised);
  } catch (error) {
    signal.throwIfAborted();
    const findings =
      wanted === 'verdict' ? [] : await findingsByHand(look(config, ports, { signal }), { ...ports, signal });
    return { nextBoot: cannotTell(messageOf(error)), findings };
  }
}

async function decide(node: BootNode): Promise<Checked[]> {
  const deciding = checks.filter(row => 'decides' in row || 'predicts' in row);
  const { live = [], light = [], dear = [] } = Object.groupBy(deciding, ({ cost }) => cost);
  const lasting = remembered(node, [...light, ...dear], run);
  return (await Promise.all([run(live, node), inTime(lasting, node, 2 * grace)])).flat();
}

function run(rows: readonly Row[], node: BootNode): Promise<Checked[]> {
  const answerOf = async (row: Row) => {
    if (!('predicts' in row)) return ask(row, node, { ...node.ports, signal: node.signal });
    const answer = await row.predicts(node);
    return 'status' in answer ? answer.results : answer;
  };
  return Promise.all(rows.map(row => settle(row, inTime(answerOf(row), node), node)));
}

async function inTime<Answer>(asking: Promise<Answer>, question: BootQuestion, more = grace): Promise<Answer> {
  const limit = patienceOf(question) + more;
  const answer = await within(asking, limit, question.ports.clock, question.signal);
  if (answer === timedOut) throw new Error(`no answer within ${formatDuration(limit)}`);
  return answer;
}

function conclude(decided: readonly Checked[], advised: readonly Checked[]): Forecast {
  const all = [...decided, ...advised];
  const results = checks.flatMap(row => all.find(({ subject }) => subject === row.subject)?.results ?? []);
  const nextBoot = verdictOf([...results, ...describeFailures(decided).map(doubt => ({ doubt }))]);

  // A masked unit is both an error of the file and a reason against the boot. The list has it once.
  const advisedCodes = new Set(advised.flatMap(one => one.results.filter(isFinding).map(({ code }) => code)));
  const listed = withoutConsequences(results)
    .filter(isFinding)
    .filter(one => !isReason(one) || one.severity === 'error' || !advisedCodes.has(one.code));
  return { nextBoot, findings: listFindings(listed, advised) };
}
