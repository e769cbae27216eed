/** systemd fails the job of a running oneshot if a unit that it requires fails, but lets the oneshot run to its end. */
import { expect } from 'vitest';
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, defaultConfig, onDummies, type Check, type Life } from '../../lab/support/beside-enable/life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';

const untilHelperFails = until('systemctl -q is-failed helper');

/** The helper fails once the import has begun. */
function siteWith(importScript: string): Record<string, string> {
  const importer = oneshot({ unit: ['After=pacemaker.service', 'Requires=helper.service'], start: importScript });
  return {
    'import.service': importer.replace('RemainAfterExit=yes\n', ''),
    'helper.service': oneshot({ unit: ['After=pacemaker.service'], start: `${until('test -e /run/imports')}; false` }),
  };
}

const succeeds: Life = {
  ...onDummies,
  title: 'a oneshot whose requirement fails while it runs',
  config: `${defaultConfig}services: [corosync, pacemaker, import]\n`,
  site: siteWith(`echo >>/run/imports; ${untilHelperFails}`),
  events: [
    {
      title: 'runs once',
      steps: [boot],
      wanted: 'up',
      checks: [startsOnce('import.service'), startInOrder('corosync', 'pacemaker')],
    },
  ],
};

const isNotReady: Check = async muster => expect(await readReport(muster)).not.toMatchObject({ outcome: 'ready' });

function stoppedWith(how: string, trap: string): Life {
  return {
    ...succeeds,
    title: `such a oneshot that ${how} when somebody stops it`,
    site: siteWith(`${trap}; echo >>/run/imports; sleep infinity & wait || :`),
    events: [
      {
        title: 'is no success, and stays down',
        steps: [boot, untilHelperFails, 'systemctl stop import'],
        wanted: 'up',
        checks: [startsOnce('import.service'), isNotReady],
      },
    ],
  };
}

compareBesideEnable([
  succeeds,
  stoppedWith('cleans up', 'trap "sleep 2 || :; exit 0" TERM'),
  stoppedWith('exits with 0', 'trap "exit 0" TERM'),
  stoppedWith('dies', 'true'),
]);
