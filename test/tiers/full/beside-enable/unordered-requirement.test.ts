/** systemd fails the job of a running oneshot if a unit that it requires fails, but lets the oneshot run to its end. */
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, defaultConfig, onDummies } from '../../lab/support/beside-enable/life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

/** Each unit waits for the other, so the requirement fails while the oneshot runs. */
const importer = oneshot({
  unit: ['After=pacemaker.service', 'Requires=helper.service'],
  start: `echo >>/run/imports; ${until('systemctl -q is-failed helper')}`,
}).replace('RemainAfterExit=yes\n', '');

compareBesideEnable([
  {
    ...onDummies,
    title: 'a oneshot whose requirement fails while it runs',
    config: `${defaultConfig}services: [corosync, pacemaker, import]\n`,
    site: {
      'import.service': importer,
      'helper.service': oneshot({
        unit: ['After=pacemaker.service'],
        start: `${until('test -e /run/imports')}; false`,
      }),
    },
    events: [
      {
        title: 'runs once',
        steps: [boot],
        wanted: 'up',
        checks: [startsOnce('import.service'), startInOrder('corosync', 'pacemaker')],
      },
    ],
  },
]);
