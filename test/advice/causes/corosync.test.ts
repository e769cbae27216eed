import { describe, expect, it } from 'vitest';
import { findKnownCause } from '../../../src/advice/causes/diagnosis.ts';
import { evidence, output, unit } from './support/simulated.ts';

it('with udpu the address that corosync-cfgtool shows is the one of a peer', () => {
  // Of corosync 3.1.7 and 3.1.9 on 10.77.0.11, whose peer is off.
  const links = ['Local node ID 1, transport udpu', 'LINK ID 0 ', '\taddr\t= 10.77.0.12', '\tstatus:'];
  const nodes = ['\t\tnodeid:          1:\tlocalhost', '\t\tnodeid:          2:\tdisconnected'];
  const outputs = [
    output('corosync-cfgtool -s', [...links, ...nodes]),
    output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8', 'host0@if3  UP  10.77.0.11/24']),
  ];
  expect(findKnownCause(evidence({ culprit: 'corosync.service', reasonCode: 'waits-for-all', outputs }))?.code).toBe(
    'waiting-for-peers',
  );
});

describe('reads the output of other versions of corosync-cfgtool', () => {
  const v2 = [
    ...['Printing ring status.', 'Local node ID 1', 'RING ID 0', '\tid\t= 10.77.0.11'],
    '\tstatus\t= ring 0 active with no faults',
  ];
  // Also of 3.1.0.
  const v3 = (peer: string) => [
    ...['Printing link status.', 'Local node ID 1', 'LINK ID 0', '\taddr\t= 10.77.0.11', '\tstatus:'],
    ...['\t\tnodeid  1:\tlocalhost', `\t\tnodeid  2:\t${peer}`],
  ];
  // Printed by Debian 11.
  const v312 = (peer: string) => [
    ...['Local node ID 1, transport knet', 'LINK ID 0', '\taddr\t= 10.77.0.11', '\tstatus:'],
    ...['\t\tnodeid:   1:\tlocalhost', `\t\tnodeid:   2:\t${peer}`],
  ];
  const nodes = (count: number) => [`Nodes:            ${count}`, 'Quorate:          No'];
  const findCode = (
    links: readonly string[],
    members: readonly string[],
    address = '10.77.0.11',
    log: string[] = [],
  ) => {
    const outputs = [
      output('corosync-quorumtool -s', members),
      output('corosync-cfgtool -s', links),
      output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8', `eth1  UP  ${address}/24`]),
    ];
    const units = [unit('corosync', { log })];
    return findKnownCause(evidence({ culprit: 'corosync.service', reasonCode: 'not-quorate', outputs, units }))?.code;
  };

  it.each([
    ['2.4.5, alone', v2, 1, 'peers-unreachable'],
    ['2.4.5, one of two peers is there', v2, 2, 'quorum-lost'],
    ['3.0.4, alone', v3('disconnected'), 1, 'peers-unreachable'],
    ['3.0.4, the peer is connected', v3('connected'), 1, 'quorum-lost'],
    ['3.1.2, alone', v312('disconnected'), 1, 'peers-unreachable'],
    ['3.1.2, the peer is connected', v312('connected'), 1, 'quorum-lost'],
  ])('%s', (_, links, members, code) => expect(findCode(links, nodes(members))).toBe(code));

  it.each([
    ['2.4.5', v2],
    ['3.0.4', v3('disconnected')],
  ])('%s, without its ring address', (_, links) => {
    expect(findCode(links, nodes(1), '192.0.2.1')).toBe('ring-address-lost');
  });

  it('2.4.5, with another key than its peers', () => {
    const log = ['  [TOTEM ] Digest does not match', '  [TOTEM ] Received message has invalid digest... ignoring.'];
    expect(findCode(v2, nodes(1), undefined, log)).toBe('peers-have-another-key');
  });
});

it.each([
  ['corosync-config-missing', "Can't read file /etc/corosync/corosync.conf reason = (No such file or directory)"],
  ['authkey-invalid', '  [MAIN  ] Could only read 512 bits of 1024 bits from /etc/corosync/authkey.'],
  [
    'ring-address-missing',
    '  [TOTEM ] One of your ip addresses are now bound to localhost. Corosync would not work correctly.',
  ],
])('recognises the message of corosync 2.4.5 for %s', (code, line) => {
  const units = [unit('corosync', { activeState: 'failed', result: 'exit-code', exitStatus: 8, log: [line] })];
  expect(findKnownCause(evidence({ culprit: 'corosync.service', units }))?.code).toBe(code);
});
