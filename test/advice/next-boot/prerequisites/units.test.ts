import { expect, it } from 'vitest';
import { findServiceStartingAt, willUnitRunAtBoot } from '../../../../src/advice/next-boot/prerequisites/units.ts';
import { askNode, forecastCode, up, type Setup } from '../support/running-node.ts';

const usual: Setup = { it: 'unit: db' };
const enabled = ['db.service'];
const db = (changes: object): Setup => ({ units: { 'db.service': { ...up, unitFileState: 'disabled', ...changes } } });
const stopped = { activeState: 'inactive', subState: 'dead' };
const anyUnit = '/etc/systemd/system/other.service';

it.each<[string, string, Setup]>([
  ['enabled', 'starts', { enabled }],
  ['started by hand', 'unit-not-at-boot', db({})],
  ['started by muster', 'starts', { ...db({}), it: 'unit: db, start: true' }],
  ['disabled, but there in the last boot', 'starts', { ...db({}), lastBoot: 'met' }],
  ['disabled since the last boot', 'unit-not-at-boot', { ...db({}), lastBoot: 'met', changed: [anyUnit] }],
  ['disabled, and late in the last boot', 'unknown', { ...db({}), lastBoot: 'late' }],
  ['disabled, and skipped in the last boot', 'unit-not-at-boot', { ...db({}), lastBoot: 'skipped' }],
  [
    'wanted by an enabled unit',
    'starts',
    { enabled: ['app.service'], units: { 'app.service': { wants: enabled }, 'db.service': up } },
  ],
  ['wanted by a disabled unit', 'unit-not-at-boot', { units: { 'app.service': { wants: enabled }, ...db({}).units } }],
  ['wanted by a device', 'starts', { units: { 'dev-sda.device': { wants: enabled }, ...db({}).units } }],
  [
    'wanted only by corosync',
    'starts',
    { enabled: ['corosync.service'], units: { 'corosync.service': { wants: enabled }, ...db({}).units } },
  ],
  [
    'started by its socket',
    'starts',
    { enabled: ['db.socket'], units: { 'db.socket': { triggers: enabled }, ...db({}).units } },
  ],
  [
    'enabled until the next boot, beside an enabled socket',
    'starts',
    {
      enabled: ['db.socket'],
      units: { 'db.socket': { triggers: enabled }, ...db({ unitFileState: 'enabled-runtime' }).units },
    },
  ],
  [
    'wanted by a unit that muster starts',
    'starts',
    {
      file: 'prerequisites: { db: { unit: db }, app: { unit: app, start: true } }',
      units: { 'app.service': { ...up, wants: enabled }, ...db({}).units },
    },
  ],
  ['enabled, but slow in the last boot', 'starts', { enabled, lastBoot: 'late' }],
  ['enabled, but late after a failure', 'unknown', { ...db({ inactiveEnterAt: 1 }), enabled, lastBoot: 'late' }],
  ['enabled, but skipped in the last boot', 'unknown', { enabled, lastBoot: 'skipped' }],
  ['static', 'unknown', db({ unitFileState: 'static' })],
  [
    'enabled until the next boot',
    'unit-not-at-boot',
    db({ unitFileState: 'enabled-runtime', wantedBy: ['multi-user.target'] }),
  ],
  [
    'its link is gone, without a reload',
    'unit-not-at-boot',
    db({ unitFileState: 'enabled', wantedBy: ['multi-user.target'] }),
  ],
  [
    'transient',
    'unit-not-at-boot',
    db({ unitFileState: 'transient', fragmentPath: '/run/systemd/transient/db.service' }),
  ],
  [
    'its file is gone, without a reload',
    'unit-missing',
    { enabled, ...db({ fragmentPath: '/etc/systemd/system/db.service' }) },
  ],
  ['masked', 'unit-masked', db({ loadState: 'masked', unitFileState: 'masked' })],
  ['masked until the next boot', 'unknown', db({ loadState: 'masked', unitFileState: 'masked-runtime' })],
  ['it requires a missing unit', 'unit-missing', { enabled, ...db({ requires: ['gone.service'] }) }],
  ['enabled and stopped', 'starts', { enabled, ...db({ ...stopped, activeExitAt: 5 }) }],
  ['enabled and never started', 'unknown', { enabled, ...db(stopped) }],
  ['enabled and failed', 'unmet-now', { enabled, ...db({ activeState: 'failed', subState: 'failed' }) }],
  ['must not run, and the cluster has started it', 'starts', { ...db({}), it: 'unit: db, state: inactive' }],
  ['must not run, but is enabled', 'unit-at-boot', { enabled, it: 'unit: db, state: inactive' }],
  ['must not run, is enabled and has ended', 'unknown', { enabled, ...db(stopped), it: 'unit: db, state: inactive' }],
  ['disabled since a boot that waited for it', 'unit-not-at-boot', { ...db({}), lastBoot: 'late', changed: [anyUnit] }],
  ['linked', 'unit-not-at-boot', db({ unitFileState: 'linked' })],
  ['in /run', 'unit-not-at-boot', { enabled, ...db({ fragmentPath: '/run/systemd/system/db.service' }) }],
  ['it requires a missing socket', 'unit-missing', { enabled, ...db({ requires: ['gone.socket'] }) }],
  ['it requires a mount', 'starts', { enabled, ...db({ requires: ['a.mount'] }) }],
  ['started by a timer', 'unknown', { enabled: ['db.timer'], ...db({ triggeredBy: ['db.timer'] }) }],
  ['started by a disabled timer', 'unit-not-at-boot', db({ triggeredBy: ['db.timer'] })],
  ['started by a disabled socket', 'unit-not-at-boot', db({ triggeredBy: ['db.socket'] })],
  [
    'it refuses a start by muster',
    'unit-not-at-boot',
    { ...db({ ...stopped, refuseManualStart: true }), it: 'unit: db, start: true' },
  ],
  ['bound by an enabled unit', 'starts', { enabled: ['a.service'], ...db({ boundBy: ['a.service'] }) }],
  ['upheld by an enabled unit', 'starts', { enabled: ['a.service'], ...db({ upheldBy: ['a.service'] }) }],
  [
    'must not run, and is a oneshot',
    'starts',
    { enabled, ...db({ service: { type: 'oneshot' } }), it: 'unit: db, state: inactive' },
  ],
  [
    'must not run, and remains active',
    'unit-at-boot',
    { enabled, ...db({ service: { type: 'oneshot', remainAfterExit: true } }), it: 'unit: db, state: inactive' },
  ],
  [
    'must not run, and is masked',
    'starts',
    { enabled, ...db({ loadState: 'masked' }), it: 'unit: db, state: inactive' },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...usual, ...setup })).toBe(answer);
});

it.each([
  ['/etc/systemd/system/a.target.requires', true],
  ['/usr/lib/systemd/system/a.target.wants', true],
  ['/lib/systemd/system/a.target.wants', true],
  ['/run/systemd/generator/a.target.wants', true],
  ['/run/systemd/generator.late/a.target.wants', true],
  ['/run/systemd/system/a.target.wants', false],
])('a link in %s lasts: %s', async (folder, lasts) => {
  const setup = {
    ...db({ unitFileState: 'enabled', wantedBy: ['a.target'] }),
    enabled: ['a.target'],
    files: { [`${folder}/db.service`]: '' },
  };
  expect(await askNode(setup, node => willUnitRunAtBoot('db.service', node))).toBe(lasts);
});

it.each<Setup>([db({ loadState: 'masked' }), { units: { 'default.target': { id: 'rescue.target' } } }])(
  'an enabled unit does not run with %j',
  async setup => {
    expect(await askNode({ enabled, ...setup }, node => willUnitRunAtBoot('db.service', node))).toBe(false);
  },
);

it.each([
  ['db', [10, 20, 90], 9, false],
  ['db', [10, 20, 90], 10, true],
  ['db', [10, 20, 90], 2020, true],
  ['db', [10, 20, 90], 2021, false],
  ['db', [10, 0, 90], 2090, true],
  ['db', [0, 0, 0], 10, false],
  ['disabled', [10, 20, 0], 10, false],
  ['muster-gate', [10, 20, 0], 10, false],
  ['corosync', [10, 20, 0], 10, false],
])('%s with the times %j was starting at %d: %s', async (name, times, time, wasStarting) => {
  const keys = ['InactiveExit', 'ActiveEnter', 'InactiveEnter'].map(key => `${key}TimestampMonotonic`);
  const stdout = [
    `Id=a.service\n\nId=${name}.service`,
    ...keys.map((key, index) => `${key}=${times[index]! * 1000}`),
  ].join('\n');
  const setup = {
    enabled: [...enabled, 'muster-gate.service', 'corosync.service'],
    commands: { [`systemctl show --all --property=Id,${keys.join()} *.service`]: { stdout } },
  };
  expect((await askNode(setup, node => findServiceStartingAt(time, node))) !== undefined).toBe(wasStarting);
});
