import { expect, test } from 'vitest';
import { exampleConfigText, unitFileTemplates } from '../../../../src/commands/install/embedded/texts.ts';
import {
  manualInstallPaths,
  packageInstallPaths,
  renderExampleConfig,
} from '../../../../src/commands/install/layout.ts';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { planRun } from '../../../../src/config/worst-case-plan.ts';
import { config } from '../../../advice/support/node.ts';

const unit = unitFileTemplates['muster.service'] ?? '';
const settings = (key: string) => [...unit.matchAll(new RegExp(`^${key}=(.*)$`, 'gm'))].map(match => match[1] ?? '');

test('the starter file is valid and holds nothing up: a node that has no other still starts', () => {
  const starter = parseConfig([{ file: 'muster.yaml', text: exampleConfigText }]);
  expect(starter.diagnostics).toBeUndefined();
  expect(starter.config?.prerequisites.map(({ name }) => name)).toEqual(['corosync-config']);
});

test.each([manualInstallPaths, packageInstallPaths])(
  'the starter file names the schema that comes with $command',
  layout => {
    expect(renderExampleConfig(exampleConfigText, layout).split('\n')[0]).toBe(
      `# yaml-language-server: $schema=${layout.schema}`,
    );
  },
);

test('muster.service restarts after a deadline, and after no other exit status', () => {
  const prevented = settings('RestartPreventExitStatus').flatMap(line => line.split(' ').map(Number));
  for (const status of [1, 2, 3, 4, 75, 78, 130]) expect(prevented).toContain(status);
  expect(prevented).not.toContain(124);
  expect(settings('Restart')).toEqual(['on-failure']);
  expect(settings('StartLimitIntervalSec')).toEqual(['0']);
});

test('the boot unit is ordered against nothing that it starts', () => {
  const named = ['After', 'Before', 'Wants', 'Requires'].flatMap(settings).flatMap(line => line.split(' '));
  expect([...new Set(named)].toSorted()).toEqual([
    '@mounts@',
    'basic.target',
    'dbus.service',
    'muster-fallback.service',
    'muster-waiting.target',
    'muster-wanted.target',
    'shutdown.target',
    'sysinit.target',
    'var-lib-muster.mount',
    'var-lib.mount',
    'var.mount',
  ]);
  // Otherwise multi-user.target would wait for the whole run.
  expect(settings('DefaultDependencies')).toEqual(['no']);
});

test('the longest run of a file with the defaults fits the time limit of the unit', () => {
  expect(settings('TimeoutStartSec')).toEqual(['1h']);
  expect(planRun(config()).longest.total).toBeLessThan(3 * 3_600_000);
});
