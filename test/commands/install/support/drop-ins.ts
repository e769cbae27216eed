/** Generates the drop-ins for a fake node. */
import { createNodeFacts } from '../../../../src/advice/checks/node-facts.ts';
import { generateDropIns } from '../../../../src/commands/install/drop-ins.ts';
import { rejoinGuardUnit } from '../../../../src/start/rejoin/crash-records.ts';
import { fakeSystemd, type FakeUnit } from '../../../advice/support/fake-systemd.ts';
import { config, files, node } from '../../../advice/support/node.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';

export const usual: FakeUnit = { after: ['basic.target'] };

/** By unit, the settings of each drop-in that needs a file, except that of the guard. */
export async function written(
  file: string,
  units: Record<string, FakeUnit> = {},
  content: Record<string, string> = {},
): Promise<Record<string, string>> {
  const dropIns = await generateDropIns(
    createNodeFacts(config(file), { systemd: fakeSystemd(node(units)), files: files(content) }),
    createVirtualClock(),
  );
  const filled = dropIns.filter(({ unit, lines }) => lines.length > 0 && unit !== rejoinGuardUnit);
  return Object.fromEntries(
    filled.map(({ unit, lines }) => [unit, lines.slice(1).join(' ').replaceAll('.service', '')]),
  );
}
