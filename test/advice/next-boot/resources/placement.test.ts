import { expect, it } from 'vitest';
import { service } from '../../../support/cib-configuration.ts';
import { failures, stopped } from '../../resources/support/cluster.ts';
import { primitive } from '../../support/cib.ts';
import {
  appUnit,
  avoiding,
  clusterDown,
  fs,
  inStandby,
  runningOn,
  site,
  verdictOn,
  type Row,
} from '../support/resource-site.ts';

const missing = 'resource-not-installed';
const script = primitive('app', 'lsb:app');
const disabled = service('first', { 'target-role': 'Stopped' });
const failedOnPeer = { besides: failures('app_start_0', ['n2']) };
const downAfterFailure = { ...failedOnPeer, shown: stopped('app') };

it.each<Row>([
  ['runs on the peer', missing, site(script)],
  ['is just moving', missing, site(script, { shown: stopped('app') })],
  ['is down after a failure', 'unknown', site(script, downAfterFailure)],
  ['runs here after a failure', missing, site(script, { ...failedOnPeer, shown: runningOn('n1', 'app') })],
  ['avoids the peer', missing, site(script, avoiding('app', 'n2'))],
  ['avoids this node', 'starts', site(script, avoiding('app', 'n1'))],
  ['is disabled', 'starts', site(disabled + script)],
  [
    'needs a disabled one',
    'starts',
    site(fs + script, { shown: stopped('fs', 'target_role="Stopped"') + stopped('app') }),
  ],
  ['is in a bundle', 'starts', site(script, { resources: `<bundle id="b"><podman/>${script}</bundle>` }), clusterDown],
  ['cannot come in standby', 'unknown', site(script, inStandby)],
  ['may belong elsewhere, while the cluster is down', 'unknown', site(script), clusterDown],
  [
    'may belong elsewhere, while pacemaker is silent',
    'unknown',
    site(script),
    { commands: { cibadmin: { exitCode: 1 } } },
  ],
])('a resource without its agent that %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(...setups)).toBe(verdict);
});

it('lets a node reboot although the unit of a failed resource is gone', async () => {
  const gone = { commands: { '…systemd-analyze verify': { stderr: 'Unit app.service not found.' } } };
  expect(await verdictOn(site(appUnit), gone)).toBe('would-not-start');
  expect(await verdictOn(site(appUnit, downAfterFailure), gone)).toBe('unknown');
});
