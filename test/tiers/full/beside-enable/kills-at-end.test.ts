/** systemd restarts a muster that dies between the end of its run and its exit. That must change nothing. */
import { expect } from 'vitest';
import { endsHeld, endsReady, hasState, neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  withMuster,
  type Check,
} from '../../lab/support/beside-enable/life.ts';
import { onlyPacemakerStops } from '../../lab/support/beside-enable/node-state.ts';
import { kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const generator = '/etc/systemd/system-generators/freeze';
const freezeAfterRun = '#!/bin/sh\n! grep -qs ^ended /run/muster/life || kill -STOP $(cat /run/pid)\n';

/** After its run, muster writes the missing drop-in again and reloads systemd. The generator then freezes muster. */
const bootToFreeze = [
  ...bootAndPark,
  withMuster(
    'systemctl show -P MainPID muster >/run/pid; rm /etc/systemd/system/muster-guard.service.d/60-muster.conf',
  ),
];
const isFrozen = withMuster(until('grep -q "^State:.T" /proc/$(cat /run/pid)/status'));
const killAndRestart = withMuster(`${kill} muster; ${until('[ "$(systemctl show -P NRestarts muster)" = 1 ]')}`);

function exitsAfterOneRun(status: number): Check {
  return async muster => {
    expect(Number(await muster.systemctl('show', '-P', 'ExecMainStatus', 'muster'))).toBe(status);
    const record = await muster.execChecked(['sh', '-c', 'cat $(ls -t /var/lib/muster/*/*.json | head -1)']);
    expect(JSON.parse(record)).toMatchObject({ runs: [{ exitCode: status }] });
  };
}

compareBesideEnable([
  {
    ...onDummies,
    title: 'a kill after the run',
    config: `${parksSoon}services: [corosync, pacemaker, app, { unit: import, attempts: 1 }]\n`,
    site: {
      'app.service': afterCluster(),
      'import.service': oneshot({ unit: ['After=pacemaker.service'], start: '[ ! -e /srv/fail ]' }),
    },
    files: {
      [generator]: freezeAfterRun,
      ...unitFiles({ 'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }) }),
    },
    arrange: `chmod +x ${generator}`,
    events: [
      {
        title: 'keeps the stop of a service',
        steps: [...bootToFreeze, sanReturns, isFrozen, 'systemctl stop app', killAndRestart],
        wanted: 'up',
        checks: [hasState('app.service', 'inactive'), endsReady, exitsAfterOneRun(0)],
      },
      {
        title: 'repeats no failed job',
        steps: ['touch /srv/fail', ...bootToFreeze, sanReturns, isFrozen, killAndRestart],
        wanted: 'up',
        checks: [startsOnce('import.service'), exitsAfterOneRun(1)],
      },
      {
        title: 'overrules no conflict',
        steps: [
          'rm -f /srv/fail',
          ...bootToFreeze,
          'systemctl start maintenance',
          sanReturns,
          isFrozen,
          killAndRestart,
          withEnable('stop', 'app', 'import'),
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld, exitsAfterOneRun(3)],
      },
      {
        title: 'and a start of muster then works',
        steps: [withMuster('systemctl start muster'), withEnable('start', 'pacemaker', 'app', 'import')],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  },
]);
