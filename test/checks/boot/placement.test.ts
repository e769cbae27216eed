import { expect, it } from 'vitest';
import { service } from '../../support/cib-configuration.ts';
import { stopped } from '../cluster/resources/support/cluster.ts';
import { primitive } from '../support/cib.ts';
import { avoiding, clusterDown, fs, inStandby, site, verdictOn, type Row } from './support/resource-site.ts';

const missing = 'resource-not-installed';
const script = primitive('app', 'lsb:app');
const disabled = service('first', { 'target-role': 'Stopped' });

it.each<Row>([
  ['runs on the peer', missing, site(script)],
  ['is just moving', missing, site(script, { shown: stopped('app') })],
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
