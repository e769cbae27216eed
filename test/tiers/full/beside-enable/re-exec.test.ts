/** An upgrade of systemd or libc re-executes systemd. That cuts a command of the script short, and the next ones fail too. */
import { expect } from 'vitest';
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster, repairMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  nothingHasStarted,
  onDummies,
  sanReturns,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { bootInto, configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import { kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, musterHasEnded, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { bootHasEnded, bootWaits, type Phase } from '../../lab/support/boot-phases.ts';

const generator = '/etc/systemd/system-generators/slow';
/** The script finds this file before the real systemctl. */
const wrapper = '/usr/sbin/systemctl';
const files = {
  [generator]: '#!/bin/sh\n[ ! -e /run/slow ] || sleep 10\n',
  [wrapper]: `#!/bin/bash
[ -e /run/pattern ] && [ -n "$SYSTEMD_LOG_TID" ] && [[ $* = $(</run/pattern) ]] || exec /bin/systemctl "$@"
mv /run/pattern /run/slow
[[ $* != *' -- '*' '* ]] || /bin/systemctl $(sed -E 's/( -- [^ ]+).*/\\1/' <<<"$*")
/bin/systemctl daemon-reexec >/dev/null 2>&1 &
${until('pgrep -fx "sleep 10" >/dev/null')}
mv /run/slow /run/was-cut
exit 1
`,
};

/** Of the script's next such command, only the first unit reaches systemd, and only if there are several. */
const cutAt = (pattern: string): Step => withMuster(node => node.write('/run/pattern', pattern));
const systemdIsBack = withMuster(until('[ -e /run/was-cut ] && systemctl show -P Version'));
const wasCut: Check = async muster => expect(await muster.read('/run/was-cut')).not.toBe('');
const checks = [
  wasCut,
  startInOrder('pacemaker', 'db', 'app', 'shop'),
  ...['db', 'app', 'shop'].map(name => startsOnce(`${name}.service`)),
];

function lifeIn(
  phase: Phase,
  createUnit: (earlier: string) => string,
  events: readonly Pick<Event, 'title' | 'steps' | 'fallsBack'>[],
): Life {
  return {
    ...onDummies,
    title: `a re-exec ${phase.when}`,
    config: configFor(phase),
    site: {
      'db.service': createUnit('pacemaker.service'),
      'app.service': createUnit('db.service'),
      'shop.service': createUnit('app.service'),
    },
    files,
    arrange: `chmod +x ${generator} ${wrapper}`,
    events: events.map(event => ({
      ...event,
      steps: [repairMuster, ...bootInto(phase), ...event.steps],
      wanted: 'up',
      checks,
    })),
  };
}

const requiresClusterAfter = (earlier: string): string =>
  afterCluster('Requires=pacemaker.service', `After=${earlier}`);

const killGate = [
  withMuster(`${kill} muster-gate`),
  systemdIsBack,
  withMuster(until('systemctl -q is-active multi-user.target')),
  nothingHasStarted,
  sanReturns,
];
const startByHand = [
  withMuster('systemctl stop muster'),
  musterHasEnded,
  'systemctl start --no-block pacemaker',
  systemdIsBack,
];

compareBesideEnable([
  lifeIn(bootWaits, usesClusterAfter, [
    { title: 'cuts the stops of a killed gate', steps: [cutAt('stop*shop.service*'), ...killGate] },
    { title: 'cuts a query of a killed gate', steps: [cutAt('show*=Before*muster-gate*'), ...killGate] },
  ]),
  lifeIn(bootHasEnded, requiresClusterAfter, [
    { title: 'cuts the requests of a late start', steps: [cutAt('start*--show-transaction*'), ...startByHand] },
    { title: 'cuts the requests of the fallback', steps: [cutAt('start*corosync*'), breakMuster], fallsBack: true },
    {
      title: 'cuts a query of the fallback',
      steps: [cutAt('show*UnitFileState*corosync.service*shop.service*'), breakMuster],
      fallsBack: true,
    },
  ]),
]);
