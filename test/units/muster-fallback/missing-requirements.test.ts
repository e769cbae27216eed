/** app.service would pull in a stopped unit, so it can only start alone. Each case runs on muster and on its fallback. */
import { expect, test, vi } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { areRequirementsMet } from '../../../src/start/gate/parking/missing-requirements.ts';
import { requestPendingStarts } from '../../../src/start/gate/parking/pending-starts.ts';
import type { Ports } from '../../../src/system/ports.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Units } from './support/both-sides.ts';
import { filesOf } from './support/muster-side.ts';
import { parkedNode, sysinitId } from './support/scenes.ts';

const [app, sidecar, helper] = ['app.service', 'sidecar.service', 'helper.service'];
const requiresSidecar = { requires: [sidecar] };
const skipped = { conditionAt: 5, conditionResult: false };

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
    requirement: 'is bound to a unit between them',
    units: { [app]: requiresSidecar, [sidecar]: { bindsTo: [helper] } },
    pending: [app, helper, sidecar],
    starts: true,
  },
  {
    requirement: 'is bound to a still later unit',
    units: { [app]: requiresSidecar, [sidecar]: { bindsTo: [helper] } },
    pending: [app, sidecar, helper],
    starts: false,
  },
  {
    requirement: 'requires a unit that is bound to it',
    units: { [app]: requiresSidecar, [sidecar]: { requires: [helper] }, [helper]: { bindsTo: [sidecar] } },
    alone: [app, sidecar, helper],
    pending: [app, helper, sidecar],
    starts: true,
  },
  { requirement: 'was skipped', units: { [app]: { requires: [helper] }, [helper]: skipped }, starts: true },
  {
    requirement: 'was skipped, but must run',
    units: { [app]: { bindsTo: [helper] }, [helper]: skipped },
    starts: false,
  },
  {
    requirement: 'is bound to a unit without a request',
    units: { [app]: requiresSidecar, [sidecar]: { bindsTo: [helper] } },
    starts: false,
  },
  { requirement: 'is its slice', units: { [app]: { bindsTo: ['app.slice'] }, 'app.slice': {} }, starts: true },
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

test.for([
  { role: 'follows', starts: false },
  { role: 'beyond', starts: true },
] as const)('after the services, a requirement with the role $role lets muster start the unit: $starts', async row => {
  const node = parkedNode();
  node.write(`/run/muster/watched.${sysinitId}`, 'stopped.service\n');
  const startAlone = vi.fn<Systemd['startAlone']>();
  const units: Units = { [app]: { ...requiresSidecar, wants: ['stopped.service'] } };
  const ports = { files: filesOf(node), systemd: { ...systemdOf(units), startAlone } } as unknown as Ports;
  const due = [{ unit: app, role: 'follows', isLate: false }] as const;
  const listed = [...due, { unit: sidecar, role: row.role, isLate: false }];
  await requestPendingStarts({ due, listed, isAfterServices: true }, ports, new AbortController().signal);
  expect(startAlone.mock.calls).toEqual(row.starts ? [[app]] : []);
});
