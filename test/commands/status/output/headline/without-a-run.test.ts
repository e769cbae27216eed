import { describe, expect, it } from 'vitest';
import { renderStatusText } from '../../../../../src/commands/status/output/text.ts';
import type { DaemonStatus, MusterServiceStatus, StatusView } from '../../../../../src/commands/status/view.ts';
import * as runs from '../../../../report/support/runs.ts';
import { reportOf } from '../../../../report/support/stream.ts';
import { shownAs } from '../../../../support/steps.ts';
import { unknownNode } from '../../support/view.ts';

const style = { columns: 80, colour: false, utf8: true };
const up: readonly DaemonStatus[] = ['corosync.service', 'pacemaker.service'].map(unit => ({
  unit,
  active: 'active',
  enabled: 'disabled',
  ready: true,
  detail: '',
}));
const status = (view: Partial<StatusView>) => `\n${renderStatusText({ ...unknownNode, ...view }, style)}`;

describe('the status', () => {
  describe('of a boot without a run', () => {
    const installed = unknownNode.bootUnit as MusterServiceStatus;
    const failed = (how: string, exitStatus?: number): MusterServiceStatus => ({
      ...installed,
      active: 'failed',
      failure: { exitStatus, how, at: 5000 },
    });
    const invalid = { is: 'invalid', problem: '1 problem: /etc/muster/muster.yaml:4:12: unknown kind `paht`' } as const;
    const earlier = { report: reportOf(runs.goodBoot()), bootId: '00000000-6f6e-4c1d-9a55-0d0c5c0e7a11' };

    it('says that the boot unit failed, why, what to do, and that the run it knows is of an earlier boot', () => {
      const bootUnit = failed('exited with an error (status 78)', 78);
      expect(status({ ...earlier, bootUnit, file: invalid, daemons: [] })).toMatchInlineSnapshot(`
        "
        NO RUN in this boot on alpha: muster.service exited with an error (status 78)
          why:     the file has 1 problem: /etc/muster/muster.yaml:4:12: unknown kind
                   \`paht\`
          to do:   muster check
          last start: ready, in an earlier boot, 2026-03-01 03:12:09 +01:00, by systemd,
                      took 8.2s
        "
      `);
    });

    it('says that the services work before it names an obstacle', () => {
      const effect = 'corosync does not see n2';
      const obstacle = {
        code: 'peer-unseen',
        severity: 'warning',
        effect,
        message: 'n2 is up',
        remedy: '',
        blocks: false,
      } as const;
      const bootUnit = { ...installed, active: 'inactive' };
      expect(status({ bootUnit, daemons: up, obstacles: [obstacle] }).replace(/\s+/g, ' ')).toContain(
        `muster starts the cluster from the next boot on; every service works now, but ${effect}`,
      );
    });

    it.each<[string, Partial<StatusView>, string, string]>([
      ['without a file', { file: { is: 'missing', path: '/f.yaml' } }, '', 'muster init'],
      ['with a file that is invalid', { file: invalid }, '', 'muster check'],
      [
        'with a file, and not installed',
        { bootUnit: { ...installed, isInstalled: false } },
        'muster.service is not installed',
        'to start at each boot: muster install; only now: muster up',
      ],
      [
        'with a unit that is not enabled',
        { bootUnit: { ...installed, isEnabled: false } },
        'muster.service is not enabled',
        'to start at each boot: muster install; only now: muster up',
      ],
      [
        'with a unit that fell to something else',
        { bootUnit: failed('was killed (signal 9)') },
        'was killed (signal 9)',
        'see its messages: journalctl -b -u muster',
      ],
      [
        'whose file was mended since',
        { bootUnit: failed('exited with an error (status 78)', 78) },
        'exited with an error (status 78)',
        'systemctl start muster',
      ],
    ])('%s says what to do', (_, view, said, remedy) => {
      const text = status({ daemons: [], ...view });
      expect(text).toMatch(/^\nNO RUN in this boot on alpha: /);
      expect(text.replaceAll(/\s+/g, ' ')).toContain(said);
      expect(text).toContain(shownAs(remedy));
    });

    it('has nothing to do while the unit is starting', () => {
      const text = status({ daemons: [], bootUnit: { ...installed, active: 'activating', isStarting: true } });
      expect(text).toBe('\nNO RUN in this boot on alpha: muster.service is starting\n');
    });
  });

  it('distinguishes a new failure of muster.service from that of the last run', () => {
    const bootUnit = (exitStatus: number): MusterServiceStatus => ({
      isInstalled: true,
      isEnabled: true,
      active: 'failed',
      isStarting: false,
      failure: { exitStatus, how: `exited with an error (status ${exitStatus})`, at: 9000 },
    });
    const good = { report: reportOf(runs.goodBoot()), daemons: up };
    expect(status({ ...good, writtenAtMs: 8000, bootUnit: bootUnit(78) })).toMatch(
      /^\nNO RUN at the last start on alpha: muster\.service exited with an error \(status\s+78\); every service works anyway\n/,
    );
    // A run by hand after it.
    expect(status({ ...good, writtenAtMs: 10_000, bootUnit: bootUnit(78) })).toMatch(/^\nREADY on alpha: /);
    const late = { report: reportOf(runs.lateBoot()), writtenAtMs: 8000 };
    expect(status({ ...late, bootUnit: bootUnit(124) })).toMatch(/^\nLATE on alpha: /);
  });

  it('says so if it cannot read whether there was a run', () => {
    expect(status({ isUnseen: true })).toMatch(/^\nUNKNOWN on alpha: .*\n {2}to do: {3}as root:\n +muster status\n/);
  });
});
