/** A command of muster must not start what an enabled node leaves alone, nor leave its own work half done. */
import { neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { fillRun, freeRun } from '../../lab/support/beside-enable/fault-steps.ts';
import { boot, onDummies, waitFor, withMuster } from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';

const bootToTheEnd = [boot, waitFor('pacemaker.service'), withMuster(waitFor('muster.service'))];
const storeInStopOrder = 'systemctl show -P After muster-stop-order.target | grep store';

compareBesideEnable([
  {
    ...onDummies,
    title: 'a socket that the boot has missed',
    config: 'version: 1\nprerequisites:\n  db: { unix: /run/db.sock, required: false, timeout: 1s }\n',
    files: unitFiles({
      'db.socket': '[Socket]\nListenStream=/run/db.sock\n',
      'db.service': '[Service]\nExecStart=/bin/sleep infinity\n',
    }),
    events: [
      {
        title: 'muster status does not start the service behind it',
        steps: [...bootToTheEnd, 'systemctl start db.socket', withMuster('muster status')],
        wanted: 'up',
        checks: [neverStarts('db.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a oneshot before corosync',
    config: 'version: 1\nservices: [prepare, corosync, pacemaker]\n',
    site: {
      'prepare.service':
        '[Unit]\nBefore=corosync.service\n[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n',
    },
    events: [
      {
        title: 'muster up --recover does not run it again under a working cluster',
        steps: [...bootToTheEnd, withMuster('muster up --recover --yes')],
        wanted: 'up',
        checks: [startsOnce('prepare.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'systemd refuses the reload for a new stop order',
    config: 'version: 1\n',
    site: { 'store.service': oneshot({}) },
    events: [
      {
        title: 'the next muster plan --fix repeats it',
        steps: [
          ...bootToTheEnd,
          withMuster('echo "stopAfterPacemaker: [store]" >>/etc/muster/muster.yaml'),
          withMuster(`${fillRun}; muster plan --fix || true; ${freeRun}; test -z "$(${storeInStopOrder})"`),
          withMuster(`muster plan --fix; ${storeInStopOrder}`),
        ],
        wanted: 'up',
      },
    ],
  },
]);
