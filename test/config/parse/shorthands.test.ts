import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { buildConfigJsonSchema } from '../../../src/commands/schema/json-schema.ts';
import { parseConfig, type ParseConfigResult } from '../../../src/config/parse/parse-config.ts';
import { compileSchema } from '../../support/json-schema.ts';

const editorAccepts = compileSchema(buildConfigJsonSchema());
const whole = (text: string) => `version: 1\n${text}\n`;
const read = (text: string): ParseConfigResult => parseConfig([{ file: 'muster.yaml', text: whole(text) }]);
const withEntry = (fields: string) => `prerequisites: { a: { ${fields} }, b: { path: /b } }`;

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
  [withEntry('unit: x, start: yes, required: no'), withEntry('unit: x, start: true, required: false')],
  [
    withEntry('any: [{ path: /a, absent: yes }, { path: /c }]'),
    withEntry('any: [{ path: /a, absent: true }, { path: /c }]'),
  ],
  [withEntry('path: /a, description: yes'), withEntry('path: /a, description: "yes"')],
  [withEntry('mount: /a, options: noatime, after: b'), withEntry('mount: /a, options: [noatime], after: [b]')],
  [withEntry('command: /opt/ready'), withEntry('command: [/opt/ready]')],
  [withEntry('clock: synchronized'), withEntry('clock: synchronised')],
  [withEntry('address: 10.77.0.11/24'), withEntry('address: 10.77.0.11')],
  [withEntry('address: 10.77.0.0/31'), withEntry('address: 10.77.0.0')],
  [withEntry('address: "fd00::11/64"'), withEntry('address: "fd00::11"')],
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
  const [prerequisite] =
    read(withEntry('path: /a, required: &word no, description: *word')).config?.prerequisites ?? [];
  expect(prerequisite).toMatchObject({ required: false, description: 'no' });
});

test.each([
  ['deadline: 5M', 'means months'],
  ['deadline: 1y', 'is not a duration'],
  ['deadline: 5MIN', 'write `5min`'],
  ['publish: maybe', 'must be `true` or `false`'],
  [withEntry('address: 10.77.0.0/24'), 'is a network'],
  [withEntry('address: 10.77.0.11/33'), 'wrong prefix length'],
  [withEntry('tcp: [fd00::12]:3260'), 'put quotes around the address'],
  [
    withEntry('path: /a, after: network-online.target'),
    'add the prerequisite `network-online.target: network-online.target`',
  ],
  [withEntry('path: /a, after: one other'), 'after: [one, other]'],
  [withEntry('command: "test -e /a"'), 'there is no shell'],
  ['prerequisites:\n  a:\n    tcp: [fd00::12]:3260', 'put quotes around the address'],
  ['prerequisites: { services: [pcsd.service] }', 'without indentation'],
  ['prerequisites: { after: iscsid.service }', 'must be a mapping'],
  ['services: [corosync, pacemaker, { unit: a, ready: { unit: b, start: yes } }]', '`start` is only for prerequisites'],
])('%s gets one message', (typed, words) => {
  expect(read(typed).diagnostics?.map(({ message, hint }) => `${message}; ${hint}`)).toEqual([
    expect.stringContaining(words),
  ]);
});
