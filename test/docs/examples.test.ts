import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Config } from '../../src/config/config.ts';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import { listPrerequisiteUnits, listUnitsToStopAfterPacemaker } from '../../src/config/prerequisite-units.ts';
import { listLeafSpecs } from '../../src/prerequisites/spec.ts';
import { forecastSetup } from '../advice/next-boot/support/running-node.ts';
import { node, type CliNode } from '../commands/support/node.ts';
import { fittingNode } from './support/fitting-node.ts';

const folder = `${import.meta.dirname}/../../examples`;
const sites = readdirSync(folder).filter(name => name.endsWith('.yaml') && name !== 'muster.yaml');
/** `TimeoutStartSec=` of the unit that install writes. */
const shipped = 3 * 3_600_000;
const read = (name: string) => readFileSync(`${folder}/${name}`, 'utf8');

describe('the examples on a node that has what they name', () => {
  it('are five whole sites, and one that takes the place of a script', () => {
    expect(sites).toHaveLength(6);
  });

  it.each(sites)('%s: plan finds nothing wrong with it', async name => {
    const planned = await siteOf(name).run('plan', '--format', 'json');
    const { findings } = JSON.parse(planned.out) as { findings: { code: string; severity: string }[] };
    expect(findings.filter(({ severity }) => severity !== 'note')).toEqual([]);
    expect([planned.code, planned.err]).toEqual([0, '']);
  });

  it.each(sites)('%s: raises no alarm about the next boot', async name => {
    const { outcome, reasons, unknown } = await forecastSetup(fittingNode(read(name)));
    expect({ outcome, reasons, unknown }).toEqual({ outcome: 'starts', reasons: [], unknown: [] });
  });

  it.each(sites)('%s: plan shows every prerequisite and every service', async name => {
    const config = configOf(name);
    const { out } = await siteOf(name).run('plan');
    for (const prerequisite of config.prerequisites) expect(out).toContain(prerequisite.name);
    for (const { unit } of config.services) expect(out).toContain(unit.replace('.service', ''));
  });
});

function configOf(name: string): Config {
  const { config, diagnostics } = parseConfig([{ file: name, text: read(name) }]);
  if (!config) throw new Error(JSON.stringify(diagnostics));
  return config;
}

/** Returns a node that is set up as the example's comments ask: it has the stop order and `wait_for_all`. */
function siteOf(name: string): CliNode {
  const config = configOf(name);
  const needed = new Set(listPrerequisiteUnits(config).map(({ unit }) => unit));
  const started = listPrerequisiteUnits(config).flatMap(({ unit, state }) => (state === 'inactive' ? [] : unit));
  const services = new Set(config.services.map(({ unit }) => unit));
  const site = node({
    file: read(name),
    units: [
      ...[...needed].map(name => ({ name })),
      { name: 'multi-user.target', wants: started },
      ...['corosync-qdevice.service', 'batch-agent.service'].filter(unit => services.has(unit)).map(name => ({ name })),
      { name: 'resource-agents-deps.target', after: listUnitsToStopAfterPacemaker(config) },
      { name: 'muster.service', unitFileState: 'enabled', timeoutStart: shipped },
    ],
  });
  const { files } = site.world.host;
  const device = services.has('corosync-qdevice.service') ? '  device {\n    model: net\n  }\n' : '';
  // `requireQuorum` is not meant for a cluster with `wait_for_all`.
  const waits = config.stack.requireQuorum ? '' : `  wait_for_all: 1\n${device}`;
  const conf = `quorum {\n  provider: corosync_votequorum\n${waits}}\n`;
  files.put('/etc/corosync/corosync.conf', { text: conf });
  files.put('/etc/iscsi/nodes/iqn.san/10.9.0.1,3260,1/default', { text: 'node.startup = automatic\n' });
  for (const { spec } of config.prerequisites)
    for (const leaf of listLeafSpecs(spec))
      if (leaf.kind === 'command') files.put(`/usr/bin/${leaf.settings.command[0]}`);
  for (const program of ['chronyc', 'timedatectl', 'ping', 'crm_attribute', 'iscsiadm'])
    files.put(`/usr/bin/${program}`);
  return site;
}
