import { expect, it } from 'vitest';
import { answerOf, up, type Setup } from './support/running-node.ts';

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
  ['enabled, but late in the last boot', 'unknown', { enabled, lastBoot: 'late' }],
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
])('%s: %s', async (_, answer, setup) => {
  expect(await answerOf({ ...usual, ...setup })).toBe(answer);
});
