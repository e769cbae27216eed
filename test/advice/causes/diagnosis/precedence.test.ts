import { expect, test } from 'vitest';
import { findKnownCause } from '../../../../src/advice/causes/diagnosis.ts';
import { evidence, output, unit, type Story } from '../support/simulated.ts';

const joining = { reasonCode: 'pending' } as const;
const notScheduled =
  '  [MAIN  ] Corosync main process was not scheduled (@1795356424055) for 2405.9744 ms (threshold is 2400.0000 ms).';
const diskMissing =
  ' warning: open_any_device: Failed to open /dev/disk/by-id/x. Trying any other configured devices, otherwise retrying every 1s within 120s';
const ring = output('corosync-cfgtool -s', [
  'Local node ID 1, transport knet',
  'LINK ID 0 udp',
  '\taddr\t= 10.77.0.11',
]);
const interfaces = output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8']);

test.each<[string, Story, string | undefined]>([
  [
    'an sbd that is up had to wait for its disk first',
    { ...joining, units: [unit('sbd', { log: [diskMissing] })] },
    'joining-slowly',
  ],
  [
    'a quorum device is out of reach, and the quorum is there',
    { ...joining, units: [unit('corosync-qdevice', { log: ["Can't connect to qnetd host. (-5986)"] })] },
    'joining-slowly',
  ],
  [
    'corosync stood still once, and pacemaker failed by itself',
    { units: [unit('corosync', { log: [notScheduled] })] },
    undefined,
  ],
  [
    'pacemaker told of a slow part before corosync went down',
    {
      units: [
        unit('corosync', { activeState: 'inactive' }),
        unit('pacemaker', {
          log: [
            ' notice: pacemaker-controld[77] is unresponsive to ipc after 1 tries',
            ' crit: Lost connection to cluster layer, shutting down',
          ],
        }),
      ],
    },
    'corosync-lost',
  ],
  [
    'a part of pacemaker was slow, and the peers want this node fenced',
    {
      reasonCode: 'unclean',
      units: [unit('pacemaker', { log: [' notice: pacemaker-controld[77] is unresponsive to ipc after 1 tries'] })],
    },
    'fencing-awaited',
  ],
  [
    'a part of pacemaker was slow, and corosync has no quorum',
    {
      culprit: 'corosync.service',
      reasonCode: 'not-quorate',
      outputs: [output('corosync-quorumtool -s', ['Quorate:          No'])],
      units: [unit('pacemaker', { log: [' notice: pacemaker-controld[77] is unresponsive to ipc after 1 tries'] })],
    },
    'quorum-lost',
  ],
  [
    'the ring address is on none of the interfaces that were kept of a long list',
    { ...joining, outputs: [ring, { ...interfaces, cut: 3 }] },
    'joining-slowly',
  ],
  ['the ring address moved, and quorum is there', { outputs: [ring, interfaces] }, undefined],
  [
    'wait_for_all is set, and the peers had been seen',
    {
      culprit: 'corosync.service',
      reasonCode: 'not-quorate',
      outputs: [output('corosync-quorumtool -s', ['Quorate:          No', 'Flags:            WaitForAll'])],
    },
    'quorum-lost',
  ],
])('ignores a symptom that did not cause the failure: %s', (_, story, code) => {
  expect(findKnownCause(evidence(story))?.code).toBe(code);
});

test('a missing disk of sbd is the cause even if the unit has timed out', () => {
  const sbd = unit('sbd', { activeState: 'failed', result: 'timeout', log: [diskMissing] });
  expect(findKnownCause(evidence({ units: [sbd] }))).toMatchObject({
    code: 'sbd-device',
    seen: expect.stringContaining('/dev/disk/by-id/x') as string,
  });
});
