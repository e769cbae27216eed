import { expect, test } from 'vitest';
import { knownFailureCauses } from '../../../src/advice/causes/diagnosis.ts';
import { parseRemedySteps } from '../../../src/lib/messages/remedy-steps.ts';
import { splitQuotedWords } from '../../../src/lib/text/quoted-words.ts';
import { formatAdviceForLog, wrapAdviceSteps, wrapMessageLine } from '../../../src/report/text/remedy-steps.ts';

const first = '  to do:   ';
const advice = 'restore the owner: chown -R hacluster:haclient /var/lib/pacemaker/cib; wait; then: muster up';

test('each step and each command has a line', () => {
  expect(wrapAdviceSteps(first, advice, 80)).toEqual([
    '  to do:   - restore the owner:',
    '               chown -R hacluster:haclient /var/lib/pacemaker/cib',
    '           - wait',
    '           - then:',
    '               muster up',
  ]);
});

test('on 40 columns the steps stand below their label, and a long command continues as in a shell', () => {
  expect(wrapAdviceSteps(first, advice, 40)).toEqual([
    '  to do:',
    '  - restore the owner:',
    '    chown -R hacluster:haclient \\',
    '      /var/lib/pacemaker/cib',
    '  - wait',
    '  - then:',
    '      muster up',
  ]);
});

test('a lone command stands beside its label', () => {
  expect(wrapAdviceSteps(first, 'muster up', 40)).toEqual(['  to do:   muster up']);
});

test.each([80, 40])(
  'on %i columns, each command of each cause can be pasted, and only a long word sticks out',
  columns => {
    for (const { remedy } of knownFailureCauses) {
      const lines = wrapAdviceSteps(first, remedy, columns);
      const pasted = lines
        .join('\n')
        .replaceAll(/ \\\n +/g, ' ')
        .split('\n')
        .map(line => line.trim());
      expect(pasted).toEqual(expect.arrayContaining(parseRemedySteps(remedy).flatMap(({ commands }) => commands)));
      const tooLong = lines.filter(line => line.length > columns);
      expect(tooLong.filter(line => splitQuotedWords(line.replace(/ \\$/, ''), 'shell').length > 1)).toEqual([]);
    }
  },
);

test('a log says `to do` only of steps with commands, and has each command whole', () => {
  expect(formatAdviceForLog(`muster check; ${advice}`)).toEqual([
    'to do: muster check',
    'to do: restore the owner:',
    '    chown -R hacluster:haclient /var/lib/pacemaker/cib',
    'wait',
    'then:',
    '    muster up',
  ]);
});

test.each<[string, string[]]>([
  ['short; see: muster status', ['short; see: muster status']],
  [
    'the address 10.77.0.11 is missing; nothing starts; see: ip -brief address',
    ['the address 10.77.0.11 is missing;', 'nothing starts; see:', '  ip -brief address'],
  ],
  [
    'muster down would stop pacemaker.service, then corosync.service',
    ['muster down would stop', 'pacemaker.service, then corosync.service'],
  ],
  [
    '    journalctl -b -u pacemaker.service | tail -30',
    ['    journalctl -b -u pacemaker.service \\', '      | tail -30'],
  ],
])('a message for 40 columns: %s', (line, folded) => {
  expect(wrapMessageLine(line, 40)).toEqual(folded);
});

test.each([80, 40])('an entry for the file stays on one line of its own, at %i columns', columns => {
  const entry = 'srv-vms: { unit: srv-vms.mount, start: true, timeout: 2min, required: false }';
  const lines = wrapAdviceSteps(first, `add under \`prerequisites:\`: \`${entry}\`; then: muster plan`, columns);
  expect(lines.map(line => line.trim())).toContain(entry);
});
