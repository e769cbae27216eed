/** Somebody isolates a target after a boot that has succeeded. */
import { expect } from 'vitest';
import { endsReady } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, musterHasEnded, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const hasBooted = [boot, waitFor('multi-user.target'), withMuster(isIn('muster', 'active')), musterHasEnded];
const stopCluster = 'systemctl stop pacemaker corosync';
const isolate = 'systemctl isolate --no-block multi-user.target';

const clusterIsStopped: Life = {
  ...onDummies,
  title: 'an isolate after a stop of the cluster',
  site: { 'app.service': afterCluster('Requires=pacemaker.service') },
  events: [
    {
      title: 'starts it again',
      steps: [...hasBooted, stopCluster, isolate, waitFor('app.service')],
      wanted: 'up',
      checks: [endsReady],
    },
    {
      title: 'waits for the prerequisites first',
      steps: [
        `${stopCluster}; rm /srv/san`,
        isolate,
        withMuster(until('systemctl show -P StatusText muster | grep -q san')),
        withMuster('! systemctl -q is-active corosync'),
        sanReturns,
        waitFor('app.service'),
      ],
      wanted: 'up',
      checks: [endsReady],
    },
    {
      title: 'does not if the cluster is disabled',
      steps: [stopCluster, 'systemctl disable corosync pacemaker app; systemctl isolate multi-user.target'],
      wanted: 'down',
    },
  ],
};

const storeStopsLast: Check = async muster =>
  expect(await muster.execChecked(['cat', '/run/stops'])).toBe('pacemaker\nstore');

const rescue: Life = {
  ...onDummies,
  title: 'the rescue mode',
  config: 'version: 1\nprerequisites: [store]\nservices: [login, corosync, pacemaker]\n',
  site: {
    'login.service': oneshot({ unit: ['Before=network-online.target'] }),
    'store.service': oneshot({ unit: ['After=login.service'], stop: 'echo store >>/run/stops' }),
  },
  files: unitFiles({
    'pacemaker.service.d/stop.conf': "[Service]\nExecStopPost=/bin/sh -c 'sleep 1; echo pacemaker >>/run/stops'\n",
    // Nobody sits at the console of the lab, and its shell would end at once.
    'rescue.service': '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep infinity\n',
  }),
  events: [
    {
      title: 'stops the storage after pacemaker',
      steps: [...hasBooted, 'systemctl isolate rescue.target', isIn('store', 'inactive'), isIn('corosync', 'inactive')],
      wanted: 'down',
      checks: [storeStopsLast],
    },
    {
      title: 'ends with the stop order in force',
      steps: [isolate, waitFor('pacemaker.service'), withMuster(isIn('muster-stop-order.target', 'active'))],
      wanted: 'up',
    },
  ],
};

compareBesideEnable([clusterIsStopped, rescue]);
