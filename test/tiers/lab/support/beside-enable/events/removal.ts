/** muster's package is removed during a wait. That starts nothing early, and no unit of the boot is lost. */
import { phases, type Phase } from '../../boot-phases.ts';
import { currentPackageOnHost, dpkg } from '../../packages/package-manager.ts';
import { bringUncompressed } from '../../packages/uncompressed-deb.ts';
import { startInOrder, startsOnce } from '../checks.ts';
import { nothingHasStarted, sanReturns, waitFor, withMuster, type Event, type Life, type Step } from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, usesClusterAfter } from '../unit-texts.ts';

const deb = '/root/muster.deb';

function installPackage(phase: Phase): Step {
  return withMuster(async node => {
    await bringUncompressed(currentPackageOnHost(dpkg), node, deb);
    await node.execChecked(dpkg.install(deb));
    await node.write('/etc/muster/muster.yaml', configFor(phase));
    await node.execChecked(['/usr/sbin/muster', 'install']);
  });
}

const endings: Readonly<Record<string, readonly Step[]>> = {
  'a start by hand': ['systemctl start corosync; systemctl start pacemaker', waitFor('app.service'), sanReturns],
  'the SAN': [sanReturns],
};

function removals(phase: Phase, command: string): Event[] {
  return Object.entries(endings).map(([ending, steps]) => ({
    title: `${command}, and then ${ending}`,
    steps: [
      installPackage(phase),
      ...bootInto(phase),
      withMuster(command),
      waitFor('multi-user.target'),
      nothingHasStarted,
      ...steps,
    ],
    wanted: 'up',
    checks: [
      startInOrder('corosync', 'pacemaker', 'app'),
      startInOrder('corosync', 'notifyd'),
      startsOnce('app.service'),
    ],
  }));
}

export const removalLives: readonly Life[] = phases.map(phase => ({
  title: `a removal ${phase.when}`,
  lab: { daemons: 'dummy' },
  config: configFor(phase),
  // Each event installs muster.
  install: 'true',
  site: {
    'app.service': usesClusterAfter('pacemaker.service'),
    'notifyd.service': oneshot({ unit: ['Requires=corosync.service', 'After=corosync.service'] }),
  },
  events: ['dpkg --remove muster', 'dpkg --purge muster'].flatMap(command => removals(phase, command)),
}));
