import { describe, expect, it } from 'vitest';
import { shortenBusErrorName } from '../../../src/system/systemd/dbus/connection.ts';
import { explainServiceDown } from '../../../src/system/systemd/down-reasons.ts';
import {
  applyChangedProperties,
  createNotFoundUnitState,
  createTimePropertyReader,
  decodeUnitDetails,
  decodeUnitListRow,
} from '../../../src/system/systemd/properties.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { unitBusObjectPath } from '../../../src/system/systemd/unit-name.ts';

const inactive: UnitState = { ...createNotFoundUnitState('a.service'), loadState: 'loaded' };

describe('what systemd sends', () => {
  it.each([
    [0n, 0],
    [1_500n, 1.5],
    [90_000_000n, 90_000],
    [0xffff_ffff_ffff_ffffn, Infinity],
  ])('a time of %s microseconds is %s ms', (microseconds, milliseconds) => {
    expect(createTimePropertyReader('TimeoutStartUSec')({ TimeoutStartUSec: microseconds })).toBe(milliseconds);
  });

  it('a row of a list keeps the name that was asked for beside the real one', () => {
    const row = ['b.service', 'B', 'loaded', 'active', 'running', '', '/u/b_2eservice', 7, 'restart', '/j/7'];
    expect(decodeUnitListRow('alias.service', row)).toEqual({
      path: '/u/b_2eservice',
      state: {
        ...{ name: 'alias.service', id: 'b.service', loadState: 'loaded', activeState: 'active', subState: 'running' },
        job: { id: 7, type: 'restart' },
      },
    });
  });

  it.each<[string, UnitState, Record<string, unknown>, Partial<UnitState>]>([
    [
      'a state',
      inactive,
      { ActiveState: 'active', SubState: 'running' },
      { activeState: 'active', subState: 'running' },
    ],
    ['a job', inactive, { Job: [4, '/j/4'] }, { job: { id: 4, type: undefined } }],
    [
      'a known job, whose type is kept',
      { ...inactive, job: { id: 4, type: 'start' } },
      { Job: [4, '/j/4'] },
      { job: { id: 4, type: 'start' } },
    ],
    ['the end of a job', { ...inactive, job: { id: 4, type: 'start' } }, { Job: [0, '/'] }, { job: undefined }],
    [
      'nothing of a job',
      { ...inactive, job: { id: 4, type: 'start' } },
      { SubState: 'x' },
      { job: { id: 4, type: 'start' } },
    ],
    [
      'a mount that appears',
      createNotFoundUnitState('a.mount'),
      { ActiveState: 'active' },
      { loadState: 'loaded', activeState: 'active' },
    ],
    [
      'a unit whose file is gone',
      { ...inactive, loadState: 'not-found', activeState: 'active' },
      { ActiveState: 'inactive' },
      { loadState: 'not-found' },
    ],
  ])('a change reports %s', (_, before, changed, after) => {
    expect(applyChangedProperties(before, changed)).toMatchObject(after);
  });

  it('details hold plain values, whatever is missing', () => {
    const details = decodeUnitDetails(
      'a.service',
      {
        InvocationID: Buffer.from('00ff10', 'hex'),
        LoadError: ['org.freedesktop.systemd1.NoSuchUnit', 'Unit a.service not found.'],
        Conditions: [
          ['ConditionPathExists', false, true, '/a', 1],
          ['ConditionKernelCommandLine', true, true, 'nocluster', -1],
          ['ConditionUser', false, false, 'root', 0],
        ],
      },
      { ExecStartPre: [['/bin/sleep', ['/bin/sleep', '10'], false]], TimeoutStopUSec: 1_800_000_000n },
    );
    expect(details).toMatchObject({
      ...{ id: 'a.service', invocationId: '00ff10', loadError: 'Unit a.service not found.', after: [], job: undefined },
      service: { execStartPre: [['/bin/sleep', '10']], timeoutStopMs: 1_800_000, mainPid: 0, restarts: 0 },
    });
    expect(details.conditions.map(({ result, negated, triggering }) => [result, negated, triggering])).toEqual([
      ['met', true, false],
      ['unmet', true, true],
      ['untested', false, false],
    ]);
  });
});

it.each([
  ['org.freedesktop.systemd1.UnitMasked', 'UnitMasked'],
  ['org.freedesktop.DBus.Error.AccessDenied', 'AccessDenied'],
  ['org.freedesktop.DBus.Error.InteractiveAuthorizationRequired', 'AccessDenied'],
])('the error %s is called %s', (name, word) => {
  expect(shortenBusErrorName(name)).toBe(word);
});

it.each([
  ['corosync.service', 'corosync_2eservice'],
  ['srv-data\\x2dx.mount', 'srv_2ddata_5cx2dx_2emount'],
  ['389-ds@a.service', '_3389_2dds_40a_2eservice'],
])('the path of %s', (unit, path) => {
  expect(unitBusObjectPath(unit)).toBe(`/org/freedesktop/systemd1/unit/${path}`);
});

describe('a command beside the main one', () => {
  const ran = (line: string, status: number, mayFail = false) => [
    '',
    line.split(' '),
    mayFail,
    1n,
    1n,
    2n,
    2n,
    7,
    1,
    status,
  ];
  const factOf = (service: Record<string, unknown>) =>
    explainServiceDown(decodeUnitDetails('a.service', { ActiveState: 'failed' }, { Result: 'exit-code', ...service }))
      .fact;

  it.each(['ExecStartPre', 'ExecStartPost'])('is named with its status if it made the start fail: %s=', key => {
    expect(factOf({ [key]: [ran('true', 0), ran('false', 1, true), ran('virsh list', 3)] })).toBe(
      `failed in an extra command of its unit file (${key}=virsh list, exit status 3)`,
    );
  });

  it('is named without its secrets', () => {
    expect(factOf({ ExecStartPre: [ran('login --password=hunter2', 1)] })).toMatch(/login(?!.*hunter2)/);
  });

  it('is not blamed if the main process failed too', () => {
    const service = { ExecMainCode: 1, ExecMainStatus: 8, ExecStartPost: [ran('false', 1)] };
    expect(factOf(service)).toBe('exited with an error (status 8)');
  });

  const ranLater = (line: string, status: number) => ran(line, status).with(4, 9n);
  const firstStart = { ExecMainCode: 1, ExecMainStatus: 203, ExecMainExitTimestampMonotonic: 5n };

  it.each<[Record<string, unknown>, string]>([
    [
      { ExecStartPre: [ranLater('check', 3)] },
      'failed in an extra command of its unit file (ExecStartPre=check, exit status 3)',
    ],
    [{ Result: 'timeout', ExecStartPre: [ranLater('check', 0)] }, 'timed out'],
    [{ Result: 'exec-condition', ExecCondition: [ranLater('check', 1)] }, 'was skipped by its ExecCondition='],
    [{ Result: 'resources' }, 'lacks a file or resource that its unit file names'],
    [
      { ExecStart: [ranLater('fork', 1)], ExecStartPost: [ran('false', 1)] },
      'failed (one of its commands exited with an error)',
    ],
    [
      { ExecStartPre: [ran('check', 0)], ExecStopPost: [ranLater('tidy', 0)] },
      'has no program that can be executed (exit status 203)',
    ],
  ])('is not confused with what systemd 239 keeps of an earlier start: %#', (service, fact) => {
    expect(factOf({ ...firstStart, ...service })).toBe(fact);
  });
});
