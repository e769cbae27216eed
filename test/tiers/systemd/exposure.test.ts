import { expect, it } from 'vitest';
import { unitFileTemplates } from '../../../src/commands/install/embedded/texts.ts';
import { fillUnitTemplate, packageInstallPaths } from '../../../src/commands/install/layout.ts';
import { suites } from '../../harnesses/lab/debian-tree.ts';
import { PrivateManager } from './support/private-manager.ts';

/**
 * What `systemd-analyze security` says, in tenths: a unit's exposure does not grow. muster.service has no namespace and
 * keeps the capabilities for reading, so that the sandbox changes no result of a check.
 */
const exposures = [
  ['bookworm', 'muster.service', 48],
  ['trixie', 'muster.service', 48],
  ['bookworm', 'muster-guard.service', 30],
  ['trixie', 'muster-guard.service', 28],
] as const;

it.each(exposures.filter(([suite]) => suites.includes(suite)))(
  'in systemd of %s, %s is exposed to %d tenths at most',
  async (suite, unit, most) => {
    await using manager = await PrivateManager.start({ suite });
    const file = `/root/.config/systemd/user/${unit}`;
    await manager.writeUnit(unit, fillUnitTemplate(unitFileTemplates[unit] ?? '', packageInstallPaths));
    const analyze = ['systemd-analyze', 'security', '--offline=yes', '--no-pager', `--threshold=${most}`, file];
    const { exitCode, stdout, stderr } = await manager.exec(analyze);
    expect([exitCode, stderr], stdout).toEqual([0, '']);
    expect(stdout).toMatch(/Overall exposure level/);
  },
);
