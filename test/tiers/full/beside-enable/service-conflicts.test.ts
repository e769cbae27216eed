/**
 * A service that is not enabled requires a finished oneshot, and one of the two has a conflict. The administrator of the
 * other node starts the services by hand, because a boot would drop one of two conflicting jobs.
 */
import { expect } from 'vitest';
import { endsReady, hasState, neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { afterEnabledBoot } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';

function setupWith(...lines: string[]): string {
  return oneshot({ unit: lines, start: 'echo run >>/run/runs' }).replace('RemainAfterExit=yes\n', '');
}

const afterSetup = ['Requires=setup.service', 'After=setup.service'];
const setupRunsOnce: Check = async muster => expect(await muster.read('/run/runs')).toBe('run\n');

const conflictOfOneshot: Life = {
  ...onDummies,
  title: 'a finished oneshot that conflicts with a listed service',
  config: `${parksSoon}services: [setup, db, app, corosync, pacemaker]\n`,
  site: {
    'setup.service': setupWith('Conflicts=db.service', 'Before=db.service'),
    'db.service': oneshot({}),
    'app.service': oneshot({ unit: afterSetup }),
  },
  events: [
    { title: 'does not run again for a later service', begin: [boot] },
    { title: 'nor after parking', begin: [...bootAndPark, sanReturns] },
  ].map(({ title, begin }) => ({
    title,
    steps: ['systemctl disable setup db app', ...begin, afterEnabledBoot('systemctl start app; systemctl start db')],
    wanted: 'up',
    checks: [endsReady, setupRunsOnce, startsOnce('db.service')],
  })),
};

const successor = {
  'setup.service': setupWith(),
  'store.service': oneshot({}),
  'old.service': oneshot({}),
  'app.service': oneshot({
    unit: [...afterSetup, 'Requires=store.service', 'Conflicts=old.service', 'After=store.service old.service'],
  }),
};
const config = `${parksSoon}services: [{ unit: app, required: false }, corosync, pacemaker]\n`;
const parkBesideOld = ['systemctl disable app', ...bootAndPark, waitFor('old.service'), waitFor('store.service')];

/** A unit in /etc cannot be masked, so its file has to go first. */
const maskStore = 'rm /etc/systemd/system/store.service; systemctl mask store';
const startIsRefused = [sanReturns, afterEnabledBoot('! systemctl start app')];
const keepsOld = [neverStarts('app.service'), hasState('old.service', 'active'), setupRunsOnce];

const maskedRequirement: Life = {
  ...onDummies,
  title: 'a service with a conflict and a masked requirement',
  config,
  site: successor,
  events: [
    {
      title: 'stops no rival, although that requirement still runs',
      steps: [...parkBesideOld, maskStore, ...startIsRefused],
      wanted: 'up',
      checks: keepsOld,
    },
    {
      title: 'nor in the next boot',
      steps: [...bootAndPark, waitFor('old.service'), ...startIsRefused],
      wanted: 'up',
      checks: keepsOld,
    },
  ],
};

const refusedStop: Life = {
  ...onDummies,
  title: 'a service whose rival refuses a stop',
  config,
  site: { ...successor, 'old.service': oneshot({ unit: ['RefuseManualStop=yes'] }) },
  events: [
    {
      title: 'still replaces it',
      steps: [...parkBesideOld, sanReturns, afterEnabledBoot('systemctl start app')],
      wanted: 'up',
      checks: [hasState('app.service', 'active'), hasState('old.service', 'inactive')],
    },
  ],
};

compareBesideEnable([conflictOfOneshot, maskedRequirement, refusedStop]);
