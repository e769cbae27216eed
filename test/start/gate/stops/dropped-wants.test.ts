import { expect, test } from 'vitest';
import type { ParkedUnit } from '../../../../src/start/gate/parking/parked-list.ts';
import { findDroppedWants } from '../../../../src/start/gate/stops/dropped-wants.ts';
import type { Systemd } from '../../../../src/system/systemd/systemd.ts';
import { systemdOf, type Units } from '../../../units/muster-fallback/support/both-sides.ts';

const [app, postfix, sendmail] = ['app.service', 'postfix.service', 'sendmail.service'];
const listed = [app, postfix].map((unit): ParkedUnit => ({ unit, role: 'follows', isLate: false }));
const conflict: Units = { [postfix]: { conflicts: [sendmail] } };

test.for<[string, Units, string[]]>([
  ['a waiting unit conflicts with it', conflict, [sendmail]],
  ['only a unit that does not wait conflicts with it', { 'other.service': { conflicts: [sendmail] } }, []],
  ['a waiting unit is part of it', { ...conflict, [app]: { partOf: [sendmail] } }, []],
  [
    'a waiting unit needs it through another',
    { ...conflict, [app]: { requires: ['mail.target'] }, 'mail.target': { bindsTo: [sendmail] } },
    [],
  ],
])('decides whether the boot has dropped a unit if %s', async ([, units, dropped]) => {
  const systemd = systemdOf(units) as Systemd;
  const down = await Promise.all([app, postfix, sendmail].map(unit => systemd.unit(unit)));
  expect(await findDroppedWants(down, listed, systemd)).toEqual(dropped);
});
