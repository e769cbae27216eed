import type { Config, Prerequisite } from '../config/config.ts';
import { prerequisiteFindings } from '../findings/findings.ts';
import { withHint } from '../kinds/condition.ts';
import { conditionOf, describeSpec } from '../kinds/registry.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { renderCheck, type Checked } from '../report/text/check.ts';
import { interruptible, textOptions, withPortsToLook, type CliContext, type CommonOptions } from './context.ts';
import { expectNames, loadOrExplain } from './load.ts';

/** Checks all prerequisites once, at the same time. Starts nothing. */
export async function check(asked: readonly string[], options: CommonOptions, context: CliContext): Promise<number> {
  const reading = loadOrExplain(context, options).then(config => ({ config, chosen: choose(config, asked) }));
  return await interruptible(context, async signal => {
    const look = async (ports: Ports) => {
      const { config, chosen } = await reading;
      const names = chosen.map(({ name }) => name);
      return await Promise.all([
        Promise.all(chosen.map(one => lookAt(one, ports, signal))),
        prerequisiteFindings(config, names, ports, signal),
      ]);
    };
    const [checked, found] = await withPortsToLook(context, options, look, reading);
    return tell({ checked, found }, options, context);
  });
}

interface Looked {
  readonly checked: readonly Checked[];
  readonly found: readonly Finding[];
}

function tell({ checked, found }: Looked, options: CommonOptions, context: CliContext): number {
  const unmet = checked.some(({ required, status }) => required && status !== 'met');
  const { console } = context;
  if (options.format === 'json') {
    const document = { schema: 'muster.check/1', met: !unmet, prerequisites: checked, findings: found };
    console.out(`${JSON.stringify(document, null, 2)}\n`);
  } else if (options.quiet !== true) console.out(renderCheck(checked, textOptions(context, options), found));
  return unmet || found.some(({ code }) => code === 'not-a-pattern') ? 1 : 0;
}

function choose({ prerequisites }: Config, names: readonly string[]): readonly Prerequisite[] {
  if (names.length === 0) return prerequisites;
  expectNames(
    names,
    prerequisites.map(({ name }) => name),
  );
  const wanted = new Set(names);
  return [...wanted].flatMap(name => prerequisites.find(prerequisite => prerequisite.name === name) ?? []);
}

async function lookAt(prerequisite: Prerequisite, ports: Ports, signal: AbortSignal): Promise<Checked> {
  const { name, spec, polling, required } = prerequisite;
  const { status, reason, hint } = await conditionOf(spec, polling, ports).look(signal);
  const seen = { status, reason, ...withHint(hint) };
  return { name, kind: spec.kind, text: describeSpec(spec), required, ...seen };
}
