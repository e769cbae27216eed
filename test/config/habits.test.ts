import Ajv from 'ajv';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { fileSchema } from '../../scripts/json-schema.ts';
import { readConfig, type ReadResult } from '../../src/config/read-config.ts';

const editorAccepts = new Ajv().compile(fileSchema());
const whole = (text: string) => `version: 1\n${text}\n`;
const read = (text: string): ReadResult => readConfig([{ file: 'muster.yaml', text: whole(text) }]);
const one = (fields: string) => `prerequisites: { a: { ${fields} }, b: { path: /b } }`;

test.each([
  ...['90', '"90"', '90sec', '90 seconds', '1min 30s', '1m30s', '1.5 minutes'].map(time => [
    `deadline: ${time}`,
    'deadline: 90s',
  ]),
  ['deadline: 1d 2hr', 'deadline: 26h'],
  ['stack: { stagger: 0 }', 'stack: { stagger: 0s }'],
  ['publish: yes', 'publish: true'],
  ['implicit: "false"', 'implicit: false'],
  ['stack: { requireQuorum: On }', 'stack: { requireQuorum: true }'],
  ['stopAfterPacemaker: iscsid', 'stopAfterPacemaker: [iscsid.service]'],
  ['services: pacemaker_remote', 'services: [pacemaker_remote]'],
  [one('unit: x, start: yes, required: no'), one('unit: x, start: true, required: false')],
  [one('any: [{ path: /a, absent: yes }, { path: /c }]'), one('any: [{ path: /a, absent: true }, { path: /c }]')],
  [one('path: /a, description: yes'), one('path: /a, description: "yes"')],
  [one('mount: /a, options: noatime, after: b'), one('mount: /a, options: [noatime], after: [b]')],
  [one('command: /opt/ready'), one('command: [/opt/ready]')],
  [one('clock: synchronized'), one('clock: synchronised')],
  [one('address: 10.77.0.11/24'), one('address: 10.77.0.11')],
  [one('address: 10.77.0.0/31'), one('address: 10.77.0.0')],
  [one('address: "fd00::11/64"'), one('address: "fd00::11"')],
  ['prerequisites: { iscsi: iscsid.service }', 'prerequisites: { iscsi: { unit: iscsid } }'],
  [
    'prerequisites: { both: [a.service, b.mount] }',
    'prerequisites: { both: { all: [{ unit: a }, { unit: b.mount }] } }',
  ],
  ['prerequisites: iscsid.service', 'prerequisites: { iscsid: { unit: iscsid } }'],
  ['prerequisites: []', 'prerequisites: {}'],
  [
    'prerequisites: [iscsid, iscsid.service, drbd@r0.service, drbd-r0, srv.mount]',
    'prerequisites: { iscsid: { unit: iscsid }, drbd-r0: { unit: drbd@r0 }, drbd-r0-3: { unit: drbd-r0 }, srv.mount: { unit: srv.mount } }',
  ],
])('%s', (typed, meant) => {
  expect(read(meant).diagnostics).toBeUndefined();
  expect(read(typed)).toEqual(read(meant));
  expect(editorAccepts(parse(whole(typed))), JSON.stringify(editorAccepts.errors)).toBe(true);
});

test('an alias keeps its meaning where it is text', () => {
  const [prerequisite] = read(one('path: /a, required: &word no, description: *word')).config?.prerequisites ?? [];
  expect(prerequisite).toMatchObject({ required: false, description: 'no' });
});

test.each([
  ['deadline: 5M', 'means months'],
  ['deadline: 1y', 'is not a duration'],
  ['deadline: 5MIN', 'write `5min`'],
  ['publish: maybe', 'must be `true` or `false`'],
  [one('address: 10.77.0.0/24'), 'is a network'],
  [one('address: 10.77.0.11/33'), 'wrong prefix length'],
  [one('tcp: [fd00::12]:3260'), 'put quotes around the address'],
  [
    one('path: /a, after: network-online.target'),
    'add the prerequisite `network-online.target: network-online.target`',
  ],
  [one('path: /a, after: one other'), 'after: [one, other]'],
  [one('command: "test -e /a"'), 'there is no shell'],
  ['prerequisites:\n  a:\n    tcp: [fd00::12]:3260', 'put quotes around the address'],
  ['prerequisites: { services: [pcsd.service] }', 'without indentation'],
  ['prerequisites: { after: iscsid.service }', 'must be a mapping'],
  ['services: [corosync, pacemaker, { unit: a, ready: { unit: b, start: yes } }]', '`start` is only for prerequisites'],
])('%s gets one message', (typed, words) => {
  expect(read(typed).diagnostics?.map(({ message, hint }) => `${message}; ${hint}`)).toEqual([
    expect.stringContaining(words),
  ]);
});
