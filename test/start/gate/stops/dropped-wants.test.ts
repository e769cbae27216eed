/** app.service wants sendmail.service. Each case runs on muster and on its fallback. */
import { mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { ParkedUnit } from '../../../../src/start/gate/parking/parked-list.ts';
import { findDroppedWants } from '../../../../src/start/gate/stops/dropped-wants.ts';
import type { Systemd } from '../../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Units } from '../../../units/muster-fallback/support/both-sides.ts';
import { parkedNode, sysinitId } from '../../../units/muster-fallback/support/scenes.ts';

const [app, postfix, sendmail] = ['app.service', 'postfix.service', 'sendmail.service'];
const listed = [app, postfix].map((unit): ParkedUnit => ({ unit, role: 'follows', isLate: false }));
const conflict: Units = { [postfix]: { conflicts: [sendmail] } };
const runningRival: Units = { 'exim.service': { activeState: 'active', conflicts: [sendmail] } };

test.for<[cause: string, isLeftOut: boolean, units: Units]>([
  ['a waiting unit conflicts with it', true, conflict],
  ['it conflicts with a waiting unit', true, { [sendmail]: { conflicts: [postfix] } }],
  ['only an idle unit conflicts with it', false, { 'other.service': { conflicts: [sendmail] } }],
  ['a running unit conflicts with it', true, runningRival],
  ['it has run, and a running unit conflicts with it', false, { ...runningRival, [sendmail]: { conditionAt: 5 } }],
  ['somebody has started it', false, { ...conflict, [sendmail]: { activeState: 'active' } }],
  [
    'a running unit is part of it',
    false,
    { ...conflict, 'log.service': { activeState: 'active', partOf: [sendmail] } },
  ],
  ['a waiting unit is part of it', false, { ...conflict, [app]: { partOf: [sendmail] } }],
  [
    'a waiting unit needs it through another',
    false,
    { ...conflict, [app]: { requires: ['mail.target'] }, 'mail.target': { bindsTo: [sendmail] } },
  ],
])('if %s, the request leaves the wanted unit out: %s', async ([, isLeftOut, units]) => {
  const usual: Units = { [pacemaker]: { activeState: 'active' }, [postfix]: {}, [sendmail]: {} };
  const all: Units = { ...usual, ...units, [app]: { wants: [sendmail], ...units[app] } };
  const dropped = isLeftOut ? [sendmail] : [];
  const systemd = systemdOf(all) as Systemd;
  const watched = await Promise.all([app, postfix, sendmail].map(unit => systemd.unit(unit)));
  expect(await findDroppedWants(watched, listed, systemd), 'muster').toEqual(dropped);

  expect(listLeftOutByFallback(all), 'the fallback').toEqual(dropped);
});

test('the fallback also leaves it out if the request pulls in a queued pacemaker that wants it', () => {
  const queued = { job: { id: 20, type: 'start' }, wants: [sendmail] } as const;
  const units: Units = { ...conflict, [pacemaker]: queued, [app]: { requires: [pacemaker] }, [sendmail]: {} };
  expect(listLeftOutByFallback(units)).toEqual([sendmail]);
});

function listLeftOutByFallback(units: Units): string[] {
  const node = parkedNode(...listed.map(({ unit }) => `${unit} follows`));
  mkdirSync(`${node.root}/run/systemd/system`, { recursive: true });
  showUnits(node, units);
  node.write(`/run/muster/watched.${sysinitId}`, `${sendmail}\n`);
  node.run('unpark');
  return node.readWrittenSetting('Conflicts').filter(unit => unit !== 'shutdown.target');
}
