/** An optional service that fails or hangs must cost no other service its start. Nor must one with `evenIfHeld`. */
import { hasState, laterByAtMost, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  defaultConfig,
  onDummies,
  sanReturns,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const optional = '{ unit: extra, required: false, startTimeout: 3s }';
const independent = '{ unit: extra, evenIfHeld: true, startTimeout: 3s }';
const hangsUntilGo = oneshot({ start: until('[ -e /run/go ]') });

const sharedOneshot: Life = {
  ...onDummies,
  title: 'it shares a oneshot with corosync',
  config: `${defaultConfig}services: [${optional}, corosync, pacemaker]\n`,
  site: {
    'route.service': runsOnlyOnce,
    'extra.service': oneshot({ unit: ['Wants=route.service', 'After=route.service'], start: 'false' }),
  },
  events: [{ title: 'which no retry repeats', steps: [boot], wanted: 'up', checks: [startsOnce('route.service')] }],
};

function hangingDependency(title: string, services: string): Life {
  return {
    ...onDummies,
    title,
    config: `${defaultConfig}services: [${services}]\n`,
    site: { 'extra.service': oneshot({ unit: ['Requires=nas.service', 'After=nas.service'] }) },
    files: unitFiles({ 'nas.service': hangsUntilGo }),
    events: [
      {
        title: 'so the cluster starts without it',
        steps: [boot, isIn('pacemaker', 'active'), 'touch /run/go'],
        wanted: 'up',
        checks: [laterByAtMost(30), hasState('extra.service', 'active')],
      },
    ],
  };
}

const hangsAfterDaemons: Life = {
  ...onDummies,
  title: 'it hangs after the daemons',
  config: `${defaultConfig}services: [corosync, pacemaker, ${optional}, web, proxy]\n`,
  site: { 'extra.service': hangsUntilGo, 'web.service': oneshot({}), 'proxy.service': oneshot({}) },
  events: [
    {
      title: 'and the next services start',
      steps: [boot, isIn('web', 'active'), isIn('proxy', 'active'), 'touch /run/go'],
      wanted: 'up',
    },
  ],
};

const pcsdFirst: Life = {
  ...onDummies,
  title: 'pcsd is listed first',
  config: `${defaultConfig}services: [pcsd, corosync, pacemaker]\n`,
  events: [
    { title: 'and is masked', steps: ['systemctl mask pcsd', boot], wanted: 'up' },
    { title: 'while the SAN is late', steps: [...bootWithoutSan, sanReturns], wanted: 'up' },
  ],
};

compareBesideEnable([
  sharedOneshot,
  hangingDependency('its dependency hangs before corosync', `${optional}, corosync, pacemaker`),
  hangingDependency('it does so between the daemons', `corosync, ${optional}, pacemaker`),
  hangingDependency('it does so for one with evenIfHeld', `${independent}, corosync, pacemaker`),
  hangsAfterDaemons,
  pcsdFirst,
]);
