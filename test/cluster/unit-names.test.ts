import { expect, test } from 'vitest';
import { corosync, listServicesAfterDaemons, pacemaker, pcsd, qdevice } from '../../src/cluster/unit-names.ts';

test.each([
  [[corosync, qdevice, pacemaker, pcsd], [pcsd]],
  [[corosync, qdevice], [qdevice]],
  [[pcsd], []],
])('of the services %j, these start after the daemons: %j', (units, later) => {
  expect(listServicesAfterDaemons(units.map(unit => ({ unit })))).toEqual(later.map(unit => ({ unit })));
});
