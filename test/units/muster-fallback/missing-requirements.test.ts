/** app.service would pull in a stopped unit, so it can only start alone. Each case runs on muster and on its fallback. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { areRequirementsMet } from '../../../src/start/gate/parking/missing-requirements.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Units } from './support/both-sides.ts';
import { parkedNode, sysinitId } from './support/scenes.ts';

const [app, sidecar, helper] = ['app.service', 'sidecar.service', 'helper.service'];
const requiresSidecar = { requires: [sidecar] };

interface Case {
  readonly requirement: string;
  readonly units: Units;
  /** The units that want the stopped one. */
  readonly alone?: readonly string[];
  /** The units with a request, in their order. */
  readonly pending?: readonly string[];
  readonly starts: boolean;
}

test.for<Case>([
  { requirement: 'starts later', units: { [app]: requiresSidecar }, starts: true },
  {
    requirement: 'requires it in turn',
    units: { [app]: requiresSidecar, [sidecar]: { requisite: [app] } },
    starts: true,
  },
  {
    requirement: 'brings its own requirement',
    units: { [app]: requiresSidecar, [sidecar]: { requires: [helper] } },
    alone: [app],
    starts: true,
  },
  {
    requirement: 'is bound to it',
    units: { [app]: { ...requiresSidecar, after: [sidecar], boundBy: [sidecar] }, [sidecar]: { bindsTo: [app] } },
    starts: true,
  },
  { requirement: 'gets no request', units: { [app]: { requires: [helper] } }, starts: false },
  {
    requirement: 'lacks its own requirement',
    units: { [app]: requiresSidecar, [sidecar]: { requires: [helper] } },
    starts: false,
  },
  { requirement: 'has to come first', units: { [app]: { ...requiresSidecar, after: [sidecar] } }, starts: false },
  { requirement: 'would stop it while down', units: { [app]: { bindsTo: [sidecar] } }, starts: false },
  {
    requirement: 'has had its turn in vain',
    units: { [app]: requiresSidecar, [sidecar]: { loadState: 'bad-setting' } },
    pending: [sidecar, app],
    starts: false,
  },
  {
    requirement: 'is bound to a still later unit',
    units: { [app]: requiresSidecar, [sidecar]: { bindsTo: [helper] } },
    pending: [app, sidecar, helper],
    starts: false,
  },
])('if its requirement $requirement, the unit starts: $starts', async row => {
  const { units, alone = [app, sidecar], pending = [app, sidecar], starts } = row;
  const all: Units = { [pacemaker]: { activeState: 'active' }, [sidecar]: {}, [helper]: {}, ...units };
  const systemd = systemdOf(all) as Systemd;
  const others = { pending, upcoming: pending.slice(pending.indexOf(app) + 1), alone: new Set(alone) };
  expect(await areRequirementsMet(await systemd.unit(app), others, systemd)).toBe(starts);

  const node = parkedNode(...pending.map(unit => `${unit} follows`));
  showUnits(node, all);
  node.write(`/run/muster/watched.${sysinitId}`, 'stopped.service\n');
  node.set('stopped.service', { WantedBy: alone.join(' ') });
  expect(node.run('unpark').started.includes(app)).toBe(starts);
});
