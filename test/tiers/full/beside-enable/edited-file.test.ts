/** Somebody changes `services:` after muster has parked the jobs. */
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

function afterEdit(title: string, from: string, to: string, site: Partial<Life> = {}): Life {
  const steps = [
    ...bootAndPark,
    withMuster(node => node.write('/etc/muster/muster.yaml', to)),
    withMuster(until('[ "$(systemctl show -P NRestarts muster)" -ge 1 ]')),
    sanReturns,
    waitFor('pacemaker.service'),
  ];
  return { ...onDummies, ...site, title, config: from, events: [{ title: 'the cluster starts', steps, wanted: 'up' }] };
}

const lists = (services: string): string => `${parksSoon}services: [${services}]\n`;
const awaitsTunnel = parksSoon.replace('prerequisites:\n', 'prerequisites:\n  tunnel: { unit: tunnel }\n');
const staticTunnel = {
  files: unitFiles({
    'tunnel.service': oneshot({ install: '' }),
    'multi-user.target.d/tunnel.conf': '[Unit]\nWants=tunnel.service\n',
  }),
};

compareBesideEnable([
  afterEdit('pacemaker leaves the services', parksSoon, lists('corosync, pcsd')),
  afterEdit('both daemons leave the services', parksSoon, lists('pcsd')),
  afterEdit(
    'a static service becomes a prerequisite',
    lists('tunnel, corosync, pacemaker'),
    awaitsTunnel,
    staticTunnel,
  ),
]);
