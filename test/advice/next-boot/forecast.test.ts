import { describe, expect, it } from 'vitest';
import { forecastNextBoot } from '../../../src/advice/next-boot/forecast.ts';
import { getStoredAlarmsPath } from '../../../src/advice/next-boot/stored-alarms.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import type { NextBootVerdict } from '../../../src/report/next-boot-verdict.ts';
import { createRejoinGuard } from '../../../src/start/rejoin/crash-records.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { cib, primitive } from '../support/cib.ts';
import { config } from '../support/node.ts';
import { askNode, forecastCode, forecastSetup, quorum, up, type Setup } from './support/running-node.ts';

const gone = '{ path: /gone }';
const withoutMuster = { 'muster.service': { unitFileState: 'disabled' } };
const crashed: Setup = {
  file: 'rejoin: { afterUncleanShutdown: hold }',
  files: { '/var/lib/muster/guard/running': 'a' },
};

it.each<[string, string, string, Setup]>([
  ['nothing in the way', 'starts', 'this node starts', {}],
  ['two are gone', 'waits', 'this node would wait for a and b', { file: `prerequisites: { a: ${gone}, b: ${gone} }` }],
  ['an optional one is gone', 'unknown', 'this node may start without it', { it: 'path: /gone, required: false' }],
  [
    'only a later service requires it',
    'starts',
    'this node starts',
    { file: `prerequisites: { a: ${gone} }\nservices: [corosync, pacemaker, { unit: app, requires: [a] }]` },
  ],
  ['no evidence', 'unknown', 'this node starts if it is met, which muster cannot tell', { it: 'command: [probe]' }],
  [
    'a masked pacemaker',
    'stays-down',
    'this node would stay down',
    { units: { 'pacemaker.service': { loadState: 'masked' } } },
  ],
  ['a masked pcsd', 'starts', 'this node starts', { units: { 'pcsd.service': { loadState: 'masked' } } }],
  ['a crash with a hold', 'stays-down', 'this node would stay down', { ...crashed, isDown: true }],
  [
    'a hold while the guard watches',
    'starts',
    'this node starts',
    { ...crashed, units: { 'muster-guard.service': up } },
  ],
  [
    'a disabled cluster that runs',
    'disabled',
    'nothing that muster can see would start the cluster',
    {
      files: { '/etc/systemd/system/muster.service.d/50-enabled.conf': '' },
      units: { 'pacemaker.service': { unitFileState: 'disabled' } },
    },
  ],
  ['nothing enabled', 'disabled', 'nothing would start the cluster', { units: withoutMuster }],
  [
    'a rescue target by default',
    'disabled',
    'nothing would start the cluster',
    { units: { 'default.target': { id: 'rescue.target' } } },
  ],
  [
    'an enabled cluster without muster',
    'starts',
    'systemd starts the cluster without muster',
    { it: 'path: /gone', enabled: ['pacemaker.service'], units: withoutMuster },
  ],
])('%s: %s', async (_, outcome, summary, setup) => {
  expect(await forecastSetup(setup)).toMatchObject({ outcome, summary });
});

it('gives a reason as a warning with its prerequisite and a remedy', async () => {
  expect((await forecastSetup({ it: 'path: /gone' })).reasons).toEqual([
    {
      code: 'unmet-now',
      severity: 'warning',
      prerequisite: 'it',
      message: 'it: /gone does not exist, although the cluster runs',
      remedy: 'repair that, and check it: muster check it; or remove it from the prerequisites',
    },
  ]);
});

it.each([
  [`any: [${gone}, { path: / }]`, 'starts'],
  [`any: [${gone}, { command: [probe] }]`, 'unknown'],
  [`all: [${gone}, { path: / }]`, 'unmet-now'],
  [`atLeast: { count: 2, of: [${gone}, ${gone}, { path: / }] }`, 'unmet-now'],
  ['not: { path: / }', 'unknown'],
])('%s: %s', async (fields, answer) => {
  expect(await forecastCode({ it: fields })).toBe(answer);
});

describe('a command', () => {
  const failing: Setup = { it: 'any: [{ command: [probe] }]', commands: { probe: { exitCode: 1 } }, lastBoot: 'met' };

  it.each([false, true])('gives the same verdict in a quick forecast: %s', async isQuick => {
    expect(await forecastCode({ ...failing, isQuick })).toBe('unmet-now');
  });

  it('that hangs costs only the time limit', async () => {
    const { unknown } = await forecastSetup({
      it: 'command: [probe], tryTimeout: 1h',
      commands: { probe: { takes: Infinity } },
    });
    expect(unknown).toEqual(['it: no answer within 30s']);
  });
});

describe('corosync.conf', () => {
  const refused = {
    commands: {
      'corosync -t': { exitCode: 8, stderr: 'parser error: /etc/corosync/corosync.conf:9: Missing closing brace' },
    },
  };
  const rings = (...addresses: string[]): Setup => {
    const node = (name: string, own: readonly string[]) =>
      `node {\nname: ${name}\n${own.map((address, ring) => `ring${ring}_addr: ${address}\n`).join('')}}\n`;
    const files = {
      [defaultCorosyncConfPath]: `${quorum}nodelist {\n${node('n1', addresses)}${node('n2', ['10.77.0.12'])}}\n`,
    };
    return { files, links: { eth0: ['10.77.0.11'] }, lastBoot: 'met' };
  };

  it.each<[string, string, Setup]>([
    ['refused', 'corosync-refuses', refused],
    [
      'refused after a change, for a quick answer',
      'corosync-refuses',
      { ...refused, isQuick: true, changed: [defaultCorosyncConfPath] },
    ],
    [
      'with one ring of two',
      'starts',
      {
        ...rings('10.78.0.11', '10.77.0.11'),
        commands: {
          'corosync-cmapctl': {
            stdout: 'runtime.members.1.status (str) = joined\nruntime.members.2.status (str) = left',
          },
        },
      },
    ],
    ['with a ring address that is nowhere', 'unmet-now', rings('10.77.0.57')],
    [
      'changed, with a ring address of unknown origin',
      'unknown',
      { ...rings('10.77.0.11'), changed: [defaultCorosyncConfPath] },
    ],
    [
      'without the ring address of the file',
      'ring-changed',
      { ...rings('10.77.0.11'), file: 'prerequisites: { ring0: { address: 10.77.0.57 } }' },
    ],
    ['with that address for another node', 'ring-changed', { ...rings('10.77.0.11'), it: 'address: 10.77.0.12' }],
  ])('%s: %s', async (_, answer, setup) => {
    expect(await forecastCode(setup)).toBe(answer);
  });

  it('that is refused keeps a node down without muster too', async () => {
    const setup = { ...refused, enabled: ['pacemaker.service'], units: withoutMuster };
    expect((await forecastSetup(setup)).outcome).toBe('stays-down');
  });

  it.each([
    ['lets muster wait', {}, 'waits'],
    ['keeps a node without muster down', { enabled: ['pacemaker.service'], units: withoutMuster }, 'stays-down'],
  ])('that is refused beside a missing path %s', async (_, setup, outcome) => {
    expect((await forecastSetup({ ...refused, ...setup, it: 'path: /gone' })).outcome).toBe(outcome);
  });
});

describe('what the cluster provides', () => {
  const resources = primitive('db', 'systemd:db') + primitive('vip', 'ocf:heartbeat:IPaddr2', { ip: '10.77.0.100' });
  const files = {
    [cibPath]: cib(resources),
    '/etc/hosts': '10.77.0.100 vip\n',
    '/etc/fstab': 'vip:/x /data nfs defaults',
  };

  it('is never advised to be enabled', async () => {
    const { reasons } = await forecastSetup({
      it: 'unit: db',
      files,
      units: { 'db.service': { ...up, unitFileState: 'disabled' } },
    });
    expect(reasons).toMatchObject([{ code: 'circular', remedy: expect.stringMatching(/^remove it from the file/) }]);
  });

  it('is blamed only for the prerequisite that waits for it', async () => {
    const file = 'prerequisites: { root: { path: / }, vip: { address: 10.77.0.100 } }';
    expect((await forecastSetup({ file, files })).summary).toBe('this node would wait for vip');
  });

  it('is an error for a prerequisite that also waits for a server of the cluster', async () => {
    expect(await forecastCode({ it: 'all: [{ tcp: "vip:2049" }, { address: 10.77.0.100 }]', files })).toBe('circular');
  });

  it('is not known if the CIB cannot be understood', async () => {
    const { outcome, unknown } = await forecastSetup({ files: { [cibPath]: 'nothing' } });
    expect([outcome, unknown]).toEqual(['unknown', [expect.stringMatching(/^not checked: .*holds no CIB/)]]);
  });

  it.each(['tcp: "vip:2049"', 'ping: vip', 'mount: /data'])('is found behind a host name: %s', async fields => {
    const { outcome, unknown } = await forecastSetup({ it: fields, files });
    expect([outcome, unknown[0]]).toEqual(['unknown', expect.stringContaining('the cluster resource vip')]);
  });
});

it.each<[string, Setup, string]>([
  ['enabled', { enabled: ['chrony.service'] }, 'starts'],
  ['started by hand', { units: { 'chrony.service': { ...up, unitFileState: 'disabled' } } }, 'unit-not-at-boot'],
  ['unknown', {}, 'unknown'],
])('the clock with a time daemon that is %s', async (_, setup, answer) => {
  expect(
    await forecastCode({ it: 'clock: synchronised', commands: { timedatectl: { stdout: 'yes' } }, ...setup }),
  ).toBe(answer);
});

it('says how to start the cluster at boot, before any other reason', async () => {
  expect((await forecastSetup({ it: 'path: /gone', units: withoutMuster })).reasons).toMatchObject([
    { code: 'not-at-boot', severity: 'note', remedy: 'to start it at boot: muster install' },
    { code: 'unmet-now' },
  ]);
});

it('does not count on a muster.service that systemd cannot load', async () => {
  expect((await forecastSetup({ units: { 'muster.service': { loadState: 'bad-setting' } } })).outcome).toBe('disabled');
});

it('gives the reason why a node would stay down', async () => {
  expect((await forecastSetup({ ...crashed, isDown: true })).reasons).toMatchObject([
    { code: 'would-be-held', severity: 'warning', message: expect.stringMatching(/^the rejoin guard would hold/) },
  ]);
});

it('names all prerequisites that are in doubt', async () => {
  const { summary } = await forecastSetup({ file: 'prerequisites: { a: { command: [x] }, b: { command: [y] } }' });
  expect(summary).toBe('this node starts if a and b are met, which muster cannot tell');
});

describe('without an answer from systemd', () => {
  function forecastWith(unit: () => Promise<never>, signal = new AbortController().signal): Promise<NextBootVerdict> {
    const host = createVirtualHost();
    const ports = { ...host, systemd: { ...createVirtualSystemd(host.clock), unit } };
    const guard = createRejoinGuard({ ...ports, bootId: 'next', rejoin: config().rejoin });
    const lastBootRun = () => Promise.resolve(undefined);
    return host.clock
      .run(forecastNextBoot({ config: config(), ports, guard, signal, isThorough: false, lastBootRun }, 'verdict'))
      .then(({ nextBoot }) => nextBoot);
  }
  const failing = (): Promise<never> => Promise.reject(new Error('the bus is gone'));

  it.each([
    ['the bus is gone', failing],
    ['no answer within 10s', () => new Promise<never>(() => undefined)],
  ])('muster cannot tell, and says why: %s', async (reason, unit) => {
    expect(await forecastWith(unit)).toMatchObject({
      outcome: 'unknown',
      reasons: [],
      unfinished: [`not checked: the next boot (${reason})`],
    });
  });

  it('an aborted forecast gives no verdict', async () => {
    await expect(forecastWith(failing, AbortSignal.abort(new Error('cancelled')))).rejects.toThrow('cancelled');
  });
});

it.each([true, false])(
  'an error of plan that keeps the cluster down decides the verdict (quick: %s)',
  async isQuick => {
    const files = { [defaultCorosyncConfPath]: 'totem {\n}\n' };
    expect(await forecastSetup({ files, isQuick })).toMatchObject({
      outcome: 'stays-down',
      reasons: [{ code: 'quorum-provider' }],
    });
  },
);

it('advises no start of a target that systemd would refuse', async () => {
  const units = { 'time-sync.target': { refuseManualStart: true } };
  const { reasons } = await forecastSetup({ it: 'unit: time-sync.target, start: true', units });
  expect(reasons).toMatchObject([{ code: 'unit-not-at-boot', remedy: expect.stringContaining('clock: synchronised') }]);
});

describe('a check that does not finish', () => {
  const withProbe = (answer: object): Setup => ({
    it: 'command: [probe], tryTimeout: 1h',
    lastBoot: 'met',
    commands: { probe: answer },
  });

  it.each<[string, Setup]>([
    ['its program hangs', withProbe({ takes: Infinity })],
    ['an input has changed too', { ...withProbe({ takes: Infinity }), changed: ['/etc/hosts'] }],
    ['the memo cannot be compared', { ...withProbe({}), commands: { 'corosync-cmapctl': { takes: Infinity } } }],
  ])('leaves its alarm if %s', async (_, busy) => {
    const written = new Map<string, string>();
    await forecastSetup({ ...withProbe({ exitCode: 1 }), written });
    expect(await forecastSetup({ ...busy, written, isQuick: true })).toMatchObject({
      outcome: 'waits',
      unfinished: expect.any(Array),
    });
    expect(await forecastCode({ ...withProbe({}), written, isQuick: true })).toBe('starts');
    expect(await forecastCode({ ...busy, written })).toBe('unknown');
  });

  it('gets its answer at the next call', async () => {
    const slow = { ...withProbe({ takes: 11_000 }), written: new Map<string, string>(), isQuick: true };
    expect([await forecastCode(slow), await forecastCode(slow)]).toEqual(['unknown', 'starts']);
  });

  it.each([
    [{ takes: Infinity }, true],
    [{ exitCode: 127 }, false],
  ])('a tool that ends with %j leaves its check unfinished: %s', async (answer, isUnfinished) => {
    const { outcome, unfinished } = await forecastSetup({ commands: { 'corosync-cmapctl': answer } });
    expect([outcome, unfinished !== undefined]).toEqual(['unknown', isUnfinished]);
  });
});

it('promises nothing for a corosync.conf that only corosync understands', async () => {
  const { reasons, unknown } = await forecastSetup({ files: { [defaultCorosyncConfPath]: 'totem {\n' } });
  expect(reasons).toEqual([]);
  expect(unknown).toContain('muster cannot parse corosync.conf');
});

it.each([true, false])('only the file of the boot leaves an alarm (another file: %s)', async isOtherFile => {
  const written = new Map<string, string>();
  await askNode({ it: 'path: /gone', written }, node => forecastNextBoot({ ...node, isOtherFile }, 'verdict'));
  expect(written.has(getStoredAlarmsPath('boot'))).toBe(!isOtherFile);
});
