import { expect, test } from 'vitest';
import { checkWaitOfRemoteNode } from '../../../src/advice/file/remote-wait.ts';
import { factsWith } from '../support/node-facts.ts';

const optional = (timeout: string): string => `clock: { clock: synchronised, required: false, timeout: ${timeout} }`;
const required = 'data: { path: /srv/data }';

test.for<[prerequisites: string, services: string, severities: string[]]>([
  [optional('2min'), 'pacemaker_remote', ['warning']],
  ['clock: { clock: synchronised, required: false }', 'pacemaker_remote', ['warning']],
  [optional('30s'), 'pacemaker_remote', []],
  [required, 'pacemaker_remote', ['note']],
  [`${required}, ${optional('2min')}`, 'pacemaker_remote', ['warning']],
  [`${required}, ${optional('2min')}`, 'pacemaker_remote, { unit: app, requires: [data, clock] }', []],
  [optional('2min'), 'corosync, pacemaker', []],
])('%s before %s gives %j', ([prerequisites, services, severities]) => {
  const file = `prerequisites: { ${prerequisites} }\nservices: [${services}]`;
  expect(checkWaitOfRemoteNode(factsWith({ file })).map(({ severity }) => severity)).toEqual(severities);
});
