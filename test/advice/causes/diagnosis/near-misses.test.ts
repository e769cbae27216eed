/** Evidence that resembles a cause must not be taken for it, because the remedy would mislead. */
import { expect, it } from 'vitest';
import { findKnownCause } from '../../../../src/advice/causes/diagnosis.ts';
import type { DiagnosisInput } from '../../../../src/cluster/failure-evidence.ts';
import { evidence, output, unit } from '../support/simulated.ts';

const tools = ['corosync-quorumtool -s', 'corosync-cfgtool -s'];

function withSilent(silent: readonly string[]): DiagnosisInput {
  const outputs = tools.map(tool => ({
    ...output(tool, []),
    problem: silent.includes(tool) ? 'no answer within 3s' : '',
  }));
  return { ...evidence({ culprit: 'corosync.service', outputs }), silent };
}

it('corosync hangs only if neither of its tools gets an answer', () => {
  expect(findKnownCause(withSilent(tools))).toMatchObject({
    code: 'corosync-hangs',
    seen: 'corosync-quorumtool and corosync-cfgtool: no answer within 3s',
  });
  expect(findKnownCause(withSilent(tools.slice(1)))).toBeUndefined();
});

it.each([
  ['knet shows it', 'Local node ID 12, transport knet', 0, true],
  ['udpu shows the address of a peer', 'Local node ID 12, transport udpu', 0, false],
  ['the list of addresses was cut', 'Local node ID 12, transport knet', 5, false],
])('a ring address that ip does not list, where %s', (_, heading, cut, isLost) => {
  const outputs = [
    output('corosync-cfgtool -s', [heading, 'LINK ID 0 udp', '\taddr\t= 10.77.0.11']),
    { ...output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8']), cut },
  ];
  const found = findKnownCause(evidence({ culprit: 'corosync.service', reasonCode: 'not-quorate', outputs }));
  expect(found?.code === 'ring-address-lost').toBe(isLost);
});

it.each([
  ['pacemaker', true],
  ['corosync', false],
])('exit status 67 means a missing user only for pacemaker: %s', (name, isUser) => {
  const failed = unit(name, { activeState: 'failed', subState: 'failed', result: 'exit-code', exitStatus: 67 });
  expect(findKnownCause(evidence({ culprit: failed.unit, units: [failed] }))?.code === 'hacluster-missing').toBe(
    isUser,
  );
});

it('a denial is not the cause while the daemon runs in spite of it', () => {
  const denial = 'audit: apparmor="DENIED" operation="open" name="/etc/hosts" comm="corosync"';
  const outputs = [output('journalctl --dmesg', [denial])];
  expect(findKnownCause(evidence({ culprit: 'corosync.service', outputs }))).toBeUndefined();
});
