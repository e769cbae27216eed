import { createNodeFacts } from '../advice/checks/node-facts.ts';
import { findPrerequisiteProblems } from '../advice/checks/run.ts';
import type { Config, Prerequisite } from '../config/config.ts';
import { getConditionOptions } from '../config/deferred-prerequisites.ts';
import { exitStatus } from '../lib/messages/exit-status.ts';
import { toOptionalHintField } from '../prerequisites/condition.ts';
import { createCondition, describeConditionSpec } from '../prerequisites/spec.ts';
import { renderCheckResults, type PrerequisiteCheckResult } from '../report/text/check-results.ts';
import type { Ports } from '../system/ports.ts';
import type { CommandContext } from './shared/command-context.ts';
import { resolvePrerequisiteNames } from './shared/prerequisite-names.ts';
import { loadConfigOrThrow } from './shared/require-config.ts';

/** Checks all prerequisites once, at the same time. Starts nothing. */
export function runCheckCommand(context: CommandContext, typedNames: readonly string[]): Promise<number> {
  const reading = loadConfigOrThrow(context, { revealing: isOnTerminal(context) }).then(config => ({
    config,
    chosen: selectPrerequisites(config.prerequisites, typedNames),
  }));

  return context.interruptible(async signal => {
    const [prerequisites, findings] = await context.withReadOnlyPorts(async ports => {
      const { config, chosen } = await reading;
      const names = chosen.map(({ name }) => name);
      const checks = Promise.all(chosen.map(prerequisite => checkOnce(prerequisite, config, ports, signal)));
      return Promise.all([
        checks,
        findPrerequisiteProblems(names, createNodeFacts(config, ports, { signal }), { ...ports, signal }),
      ]);
    }, reading);

    const met = prerequisites.every(({ required, status }) => !required || status === 'met');
    const text = () => renderCheckResults(prerequisites, context.style, findings);
    context.print({ schema: 'muster.check/1', met, prerequisites, findings }, { text });
    return met && !findings.some(({ code }) => code === 'not-a-pattern') ? exitStatus.success : exitStatus.failure;
  });
}

/**
 * True if only a person's terminal gets the output. Error messages may then quote lines of a muster.yaml that other
 * users cannot read. A pipe, a file or the console at boot may have other readers.
 */
function isOnTerminal({ console, atBoot }: Pick<CommandContext, 'console' | 'atBoot'>): boolean {
  return console.outIsTerminal && console.errIsTerminal && !atBoot;
}

function selectPrerequisites(all: readonly Prerequisite[], names: readonly string[]): readonly Prerequisite[] {
  return names.length === 0
    ? all
    : resolvePrerequisiteNames(names, all).flatMap(name => all.find(entry => entry.name === name) ?? []);
}

async function checkOnce(
  prerequisite: Prerequisite,
  config: Config,
  ports: Ports,
  signal: AbortSignal,
): Promise<PrerequisiteCheckResult> {
  const { name, implicit, spec, required } = prerequisite;
  const description = implicit ? '' : (prerequisite.description ?? '');
  const condition = createCondition(spec, getConditionOptions(prerequisite, config), ports);
  const { status, reason, hint } = await condition.check(signal);
  return {
    name,
    kind: spec.kind,
    description,
    text: describeConditionSpec(spec),
    required,
    status,
    reason,
    ...toOptionalHintField(hint),
  };
}
