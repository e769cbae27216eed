/** A service goes down straight after its start, when it has already passed its first check. */
import { expect } from 'vitest';
import { endsReady, hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  type Check,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { afterEnabledBoot } from '../../lab/support/beside-enable/relayed-life.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { countStarts } from '../../lab/support/journal.ts';
import { readReport } from '../../lab/support/site.ts';

/** The service brings about its own end, because a step of the test could come too late on a busy machine. */
const program = `${until('! test -e /run/muster || journalctl -b -u muster | grep -q "app.service: ready"')}\n. /srv/end\n`;
const app = `[Unit]
After=pacemaker.service
[Service]
ExecStart=/bin/sh /srv/app
[Install]
WantedBy=multi-user.target
`;
const endsWith =
  (script: string): Step =>
  node =>
    node.write('/srv/end', `${script}\nexec sleep infinity\n`);

function failsBecause(reason: RegExp): Check {
  return async muster => {
    expect(await readReport(muster)).toMatchObject({ outcome: 'failed', reason: expect.stringMatching(reason) });
    expect(await muster.execChecked(['journalctl', '-b', '-u', 'muster'])).not.toContain('READY');
    expect((await muster.muster(['status'])).stdout).not.toContain('READY');
  };
}

const startsTwice: Check = async muster => expect(await countStarts(muster, 'app.service')).toBe(2);
const crashes = [failsBecause(/^app\.service .*status 1/), startsTwice, startsOnce('pacemaker.service')];

compareBesideEnable([
  {
    ...onDummies,
    title: 'a service that goes down in its first seconds',
    config: `${parksSoon}services: [corosync, pacemaker, { unit: app, attempts: 2 }]\n`,
    site: { 'app.service': app },
    files: { '/srv/app': program, '/srv/end': 'exec sleep infinity\n' },
    events: [
      { title: 'is not ready after a crash', steps: [endsWith('exit 1'), boot], wanted: 'up', checks: crashes },
      {
        title: 'nor after parking',
        steps: [endsWith('exit 1'), ...bootAndPark, sanReturns],
        wanted: 'up',
        checks: crashes,
      },
      {
        title: 'is not ready after a stop, and stays down',
        steps: [endsWith('systemctl stop --no-block app'), boot],
        wanted: 'up',
        checks: [failsBecause(/^app\.service /), startsOnce('app.service'), hasState('app.service', 'inactive')],
      },
      {
        title: 'is ready once its next attempt stays up',
        steps: [
          endsWith('! mkdir /run/crashed || exit 1'),
          boot,
          afterEnabledBoot(`${isIn('app', 'failed')}; systemctl start app`),
        ],
        wanted: 'up',
        checks: [endsReady, startsTwice],
      },
    ],
  },
]);
