import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { createCondition, prerequisiteKinds } from '../../../../src/prerequisites/spec.ts';
import type { ScriptedAnswer } from '../../../harnesses/simulation/commands.ts';
import { fixture, pacemakers } from '../../../start/daemons/fixtures.ts';
import { testContract } from '../../contract.ts';
import { monOf, primitive, resources } from '../../explanations/resource.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { createWorld, polling, type World } from '../../support/world.ts';

const crmMon = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'];
const says = (answer: ScriptedAnswer) => (world: World) => {
  world.commands.answer(crmMon, answer);
  world.commands.answer(['crm_node', '--name'], { stdout: 'n1\n' });
};

testContract({
  spec: specOf('resource', { resource: 'vip', anywhere: false }),
  met: says({ stdout: monOf({ resources: primitive('vip', ['n1']) }) }),
  unmet: says({ stdout: monOf({ resources: primitive('vip', []) }) }),
  unknown: says({ exitCode: undefined, spawnError: 'EMFILE' }),
  hangs: says({ takes: Infinity }),
});

describe('resource: explanations', () => testExplanations(resources));

describe.each(pacemakers)('resource, with the output of %s', version => {
  it.each([
    ['solo', false, 'met'],
    ['grp', false, 'unmet'],
    ['grp', true, 'met'],
    ['m1', true, 'met'],
    ['ev-clone', false, 'met'],
    ['ev', false, 'met'],
    ['st-clone', false, 'met'],
    ['unm', false, 'met'],
    ['off', true, 'unmet'],
    ['muster', true, 'unmet'],
  ] as const)('%s, anywhere %s: %s', async (resource, anywhere, status) => {
    const world = createWorld();
    says(fixture(version, 'two-all-kinds'))(world);
    const condition = createCondition(specOf('resource', { resource, anywhere }), polling, world);
    expect(await condition.check(new AbortController().signal)).toMatchObject({ status });
  });
});

describe.each(pacemakers)('resource, with the output of %s for bundles and pending operations', version => {
  it.each([
    ['edge', false, 'met', 'edge is active here (n1)'],
    ['db', false, 'unmet', 'db is starting'],
    ['db', true, 'unmet', 'db is starting'],
    ['going', true, 'unmet', 'going is stopping'],
  ] as const)('%s, anywhere %s: %s, %s', async (resource, anywhere, status, reason) => {
    const world = createWorld();
    says(fixture(version, 'three-bundle-and-pending'))(world);
    const condition = createCondition(specOf('resource', { resource, anywhere }), polling, world);
    expect(await condition.check(new AbortController().signal)).toEqual({ status, reason });
  });
});

describe('resource, in the file', () => {
  it.each([
    [{ resource: 'vip' }, { resource: 'vip', anywhere: false }],
    [
      { resource: 'dlm-clone', anywhere: true },
      { resource: 'dlm-clone', anywhere: true },
    ],
  ])('reads %j', (input, settings) => expect(prerequisiteKinds.resource.schema.parse(input)).toEqual(settings));

  it.each([['a b'], ['1'], [''], ['-rf']])('refuses %j as a name', name => {
    expect(prerequisiteKinds.resource.schema.safeParse({ resource: name }).success).toBe(false);
  });

  const problems = (text: string) =>
    parseConfig([{ file: 'f', text: `version: 1\n${text}` }]).diagnostics?.map(({ code, message }) => [code, message]);

  it.each([
    ['alone', '{ resource: vip }'],
    ['in a combination', '{ any: [ { path: /srv }, { resource: vip } ] }'],
  ])('is refused as a prerequisite, %s', (_, mapping) => {
    expect(problems(`prerequisites: { app: ${mapping} }`)).toEqual([
      ['only-ready', '`resource` cannot be met before the cluster has started'],
    ]);
  });

  it.each([
    ['[corosync, pacemaker, { unit: app, requires: [vip] }]', undefined],
    ['[corosync, { unit: pacemaker, requires: [vip] }, { unit: app, requires: [vip] }]', 'only-ready'],
    ['[{ unit: app, requires: [vip] }, corosync, pacemaker]', 'only-ready'],
    ['[corosync, { unit: app, requires: [vip] }]', 'only-ready'],
  ])('is allowed only in requires after pacemaker: %s', (services, code) => {
    expect(problems(`prerequisites: { vip: { resource: vip } }\nservices: ${services}`)?.[0]?.[0]).toBe(code);
  });

  it('is refused if corosync would wait for it through the after of another entry', () => {
    const entries = '{ vip: { resource: vip }, data: { path: /srv, after: [vip] } }';
    const found = problems(
      `prerequisites: ${entries}\nservices: [corosync, pacemaker, { unit: app, requires: [vip] }]`,
    );
    expect(found?.map(([code]) => code)).toEqual(['only-ready']);
  });

  it.each([
    ['[corosync, pacemaker, { unit: app, ready: { resource: vip } }]', undefined],
    ['[corosync, pacemaker, { unit: app, ready: { all: [{ resource: vip }, { tcp: "127.0.0.1:80" }] } }]', undefined],
    [
      '[corosync, { unit: app, ready: { resource: vip } }, pacemaker]',
      '`app.service` waits for a cluster resource, and it does not come after pacemaker',
    ],
    [
      '[{ unit: app, ready: { resource: vip } }]',
      '`app.service` waits for a cluster resource, and pacemaker is not among the services',
    ],
  ])('as ready: services: %s', (services, message) => {
    expect(problems(`services: ${services}`)).toEqual(message === undefined ? undefined : [['service-order', message]]);
  });
});
