import { describe, expect, it } from 'vitest';
import {
  checkExecStartPreSleeps,
  checkOptionalWithoutTimeout,
  checkRequiredWithTimeout,
  checkServiceRequiresField,
  checkStepsBetweenCorosyncAndPacemaker,
  checkSystemdStartTimeouts,
  checkWaitsForIscsiLoginUnit,
  isSleepCommand,
  readUnitTimeouts,
} from '../../../src/advice/file/delays.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import { plainService } from '../../support/unit-details.ts';
import { factsWith } from '../support/node-facts.ts';
import { findings } from '../support/start-findings.ts';

describe('a sleep before a service', () => {
  async function remediesOf(unit: string, argv: string[], file = '', dropInPaths: string[] = []): Promise<string[]> {
    const units = { [unit]: { dropInPaths, service: plainService({ execStartPre: [argv] }) } };
    return (await checkExecStartPreSleeps(factsWith({ file, units }))).map(({ remedy }) => remedy);
  }
  const byPrerequisite = 'add a prerequisite for what it waited for, if there is none; then remove the line';

  it.each([
    ['corosync.service', ['/bin/sleep', '45'], '45s'],
    ['pacemaker.service', ['/bin/sleep', '2m'], '2min'],
    ['corosync.service', ['/bin/sleep', '1.25m'], '75s'],
    ['corosync.service', ['/bin/sleep', '1h'], '1h'],
    ['corosync.service', ['/bin/sleep', '1m', '30'], '90s'],
    ['corosync.service', ['/bin/sh', '-c', 'sleep 10 2>/dev/null'], '10s'],
    ['corosync.service', ['/bin/sh', '-c', 'sleep  30; true'], '30s'],
    ['corosync.service', ['/bin/sleep', '$DELAY'], '1min'],
  ])('of %s by %j may become a pause of %s', async (unit, argv, pause) => {
    expect(await remediesOf(unit, argv)).toEqual([expect.stringContaining(`set \`rejoin: { pause: ${pause} }\``)]);
  });

  it.each([
    ['the service is no daemon of the cluster', 'pcsd.service', ''],
    ['the file has a pause already', 'corosync.service', 'rejoin: { pause: 1min }'],
  ])('becomes a prerequisite if %s', async (_, unit, file) => {
    expect(await remediesOf(unit, ['/bin/sleep', '5'], file)).toEqual([byPrerequisite]);
  });

  it('is looked for in the drop-ins of the administrator, and not in those of muster', async () => {
    const folder = '/etc/systemd/system/pcsd.service.d';
    const paths = [
      `${folder}/10-a.conf`,
      `${folder}/50-muster.conf`,
      generatedDropInPath('pcsd.service'),
      '/run/systemd/system/pcsd.service.d/60-muster-once.conf',
      '/run/systemd/system/pcsd.service.d/70-muster.conf',
      `${folder}/b.conf`,
    ];
    expect(await remediesOf('pcsd.service', ['/bin/sleep', '5'], '', paths)).toEqual([
      `${byPrerequisite} from ${folder}/10-a.conf or ${folder}/b.conf`,
    ]);
  });

  it.each([
    [['sleep', '5'], true],
    [['bash', '-c', 'sleep 5'], true],
    [['/bin/sh', '-c', 'true && /usr/bin/sleep 5'], true],
    [['/usr/local/bin/sleep-check', '5'], false],
    [['/usr/bin/shred', 'sleep 5'], false],
    [['/bin/sh', '-c', 'nosleep 5'], false],
  ])('is recognised in the command %j: %s', (argv, expected) => {
    expect(isSleepCommand(argv)).toBe(expected);
  });
});

describe('the gap between corosync and pacemaker', () => {
  const running = (...argv: string[]) => ({ 'pacemaker.service': { service: plainService({ mustSucceed: [argv] }) } });

  it('is not closed by moving a lock manager after pacemaker', async () => {
    const file = 'services: [corosync, dlm, agent, pacemaker]';
    const [finding] = await checkStepsBetweenCorosyncAndPacemaker(factsWith({ file }));
    expect(finding?.remedy).toMatch(/^move agent\.service after pacemaker .*; remove dlm\.service from services:/);
  });

  it.each(['[corosync, pcsd]', '[pcsd, pacemaker]'])('does not exist with the services %s', async services => {
    const units = running('/usr/local/bin/prepare');
    expect(await checkStepsBetweenCorosyncAndPacemaker(factsWith({ file: `services: ${services}`, units }))).toEqual(
      [],
    );
  });

  it('leaves a sleep to its own finding', async () => {
    expect(await checkStepsBetweenCorosyncAndPacemaker(factsWith({ units: running('/bin/sleep', '5') }))).toEqual([]);
  });
});

describe('a service after pacemaker with requires:', () => {
  const app = '{ unit: app, requires: [data] }';
  const both = '{ unit: corosync, requires: [data] }';
  const waits = 'app.service requires data, so it waits while the cluster is already up';
  const forLate = 'if the cluster needs data, also add it to requires: of corosync';
  const forRest = 'if pcsd.service should not wait, list app.service last in services:';

  it.each([
    [`corosync, pacemaker, ${app}`, `${waits}. corosync does not wait for data`, forLate],
    [`${both}, pacemaker, ${app}`, waits, 'nothing to do if this is intended'],
    [`${both}, pacemaker, ${app}, pcsd`, `${waits}, and pcsd.service after it`, forRest],
    [
      `corosync, pacemaker, ${app}, pcsd`,
      `${waits}, and pcsd.service after it. corosync does not wait for data`,
      `${forLate}; ${forRest}`,
    ],
  ])('gets a note that names what else waits: %s', (services, message, remedy) => {
    const file = `prerequisites: { data: { path: /srv/ready } }\nservices: [${services}]`;
    expect(checkServiceRequiresField(factsWith({ file }))).toEqual([
      { code: 'requires', severity: 'note', message, remedy },
    ]);
  });
});

it.each([
  [['a'], 'the optional prerequisite a has no timeout. If it is not met', 'give it a limit'],
  [['a', 'b'], 'the optional prerequisites a and b have no timeout. If one is not met', 'give each a limit'],
])('the optional prerequisites %j without a timeout get one note', (names, message, remedy) => {
  const file = `prerequisites: { ${names.map(name => `${name}: { path: /${name}, required: false }`).join(', ')} }`;
  expect(checkOptionalWithoutTimeout(factsWith({ file }))).toMatchObject([
    { message: expect.stringContaining(message) as string, remedy: expect.stringContaining(remedy) as string },
  ]);
});

describe('the time limits of systemd', () => {
  it.each([
    [149_000, [expect.stringContaining('set TimeoutStartSec=3min under [Service]: systemctl edit corosync.service')]],
    [150_000, []],
    [Infinity, []],
    [0, []],
  ])('are raised only if they cut startTimeout short: %d ms', async (timeoutStartMs, remedies) => {
    const units = { 'corosync.service': { service: plainService({ type: 'notify', timeoutStartMs }) } };
    const found = await checkSystemdStartTimeouts(
      factsWith({ file: 'services: [{ unit: corosync, startTimeout: 150s }]', units }),
    );
    expect(found.map(({ remedy }) => remedy)).toEqual(remedies);
  });

  it('name the setting that keeps muster from asking for more time', async () => {
    const units = { 'muster.service': { service: plainService({ notifyAccess: 'main' }) } };
    const found = await checkSystemdStartTimeouts(factsWith({ units }));
    expect(found.map(({ message }) => message)).toEqual([expect.stringContaining('(NotifyAccess=main)')]);
  });

  it('say nothing of a muster.service that is not installed', async () => {
    const units = { 'muster.service': { loadState: 'not-found', service: plainService() } } as const;
    expect(await checkSystemdStartTimeouts(factsWith({ units }))).toEqual([]);
  });

  it.each([
    ['enabled', 90_000],
    ['disabled', undefined],
  ])('count that of sbd only if it starts before pacemaker: %s', async (unitFileState, limit) => {
    const { start } = await readUnitTimeouts(
      factsWith({ units: { 'sbd.service': { unitFileState, service: plainService() } } }),
    );
    expect(start.get('sbd.service')).toBe(limit);
  });

  it.each([0, Infinity])('leave out a limit of %d, which means unlimited', async limit => {
    const units = { 'corosync.service': { service: plainService({ timeoutStartMs: limit, timeoutStopMs: 5000 }) } };
    expect(await readUnitTimeouts(factsWith({ file: 'services: [corosync]', units }))).toEqual({
      start: new Map(),
      stop: new Map([['corosync.service', 5000]]),
    });
  });
});

it('a wait for the iSCSI login unit to be inactive is no wait for a login', () => {
  const file = 'prerequisites: { quiet: { unit: iscsi.service, state: inactive } }';
  expect(checkWaitsForIscsiLoginUnit(factsWith({ file }))).toEqual([]);
});

describe('a timeout on a required prerequisite', () => {
  const file = `prerequisites:
  a: { path: /a, timeout: 20s }
  b: { path: /b, timeout: 20s, required: false }
  c: { path: /c }`;

  it('gets a note that names `required: false`', () => {
    const [note, ...more] = checkRequiredWithTimeout(factsWith({ file }));
    expect([note?.code, note?.severity, more]).toEqual(['still-required', 'note', []]);
    expect(note?.message).toMatch(/^a is required, so a boot waits for it without a limit/);
    expect(note?.remedy).toContain('`required: false`');
  });

  it('gets no note in a run', async () => {
    expect((await findings(factsWith({ file }))).map(({ code }) => code)).not.toContain('still-required');
  });
});
