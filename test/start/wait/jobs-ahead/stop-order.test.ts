import { describe, expect, test } from 'vitest';
import { stopOrderTarget } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { unit } from '../../support/needs.ts';
import { play, schedules, type Schedule } from '../../support/schedule.ts';
import { bringsUp } from '../../support/stories.ts';

const stopAfterPacemaker = ['sap.service'];
const target: VirtualUnit = { name: 'resource-agents-deps.target', initially: 'active', after: stopAfterPacemaker };
const order: VirtualUnit = { name: stopOrderTarget, after: stopAfterPacemaker, before: ['pacemaker.service'] };
const sap: VirtualUnit = { name: 'sap.service', aliases: ['erp.service'], type: 'oneshot', timeoutStart: Infinity };
const starting = (takes: number): VirtualUnit => ({ ...sap, initially: 'starting', starts: [{ takes }] });

describe('a unit that is only in the stop order', () => {
  schedules([
    { title: 'is not waited for', stopAfterPacemaker, units: [order, sap], comes: bringsUp('0s') },
    {
      title: 'delays no start while it has a job',
      stopAfterPacemaker,
      units: [order, starting(7000)],
      comes: bringsUp('0s'),
    },
  ]);
});

describe('a unit that the site has ordered before resource-agents-deps.target', () => {
  const optional = { sap: unit('lost 1000s', { required: false, timeout: '1s' }) };
  const after = ['corosync.service', target.name, sap.name];

  test.each<[string, Partial<Schedule>, number | undefined]>([
    ['is given up at the deadline', { stopAfterPacemaker }, 600_000],
    ['also under an alias', { stopAfterPacemaker: ['erp.service'] }, 600_000],
    ['also if it is optional', { needs: optional }, 600_000],
    ['also if a later service waits for it', { stopAfterPacemaker, daemons: { pcsd: { after } } }, 600_000],
    ['is given up at once if it is skipped', { needs: optional, without: ['sap'] }, 0],
    ['stays if pacemaker itself waits for it', { stopAfterPacemaker, daemons: { pacemaker: { after } } }, undefined],
    ['stays if the file does not name it', {}, undefined],
  ])('a job that hangs %s', async (_, schedule, passedAt) => {
    const argv = ['systemctl', 'start', '--job-mode=ignore-dependencies', target.name];
    const { state } = await play({
      ...{ title: '', comes: [], ...schedule },
      units: [
        { ...target, initially: 'starting' },
        { ...sap, initially: 'starting', starts: [{ ends: 'never' }] },
      ],
      // The virtual systemd has no job modes, so the target gets its way like this.
      onEvent: (_event, { host, systemd }) =>
        host.commands.answer(argv, () => {
          systemd.administrator.stop(sap.name);
          return {};
        }),
    });
    expect(state.gatePassedAt).toBe(passedAt);
    expect(state.findings.map(({ code }) => code)).toEqual(passedAt === undefined ? [] : ['job-given-up']);
  });
});
