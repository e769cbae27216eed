import { describe, expect, it } from 'vitest';
import { checkCircularWaitsOnDaemons, checkCircularWaitsOnResources } from '../../../src/advice/file/circular-waits.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { factsWith, type Changes } from '../support/node-facts.ts';

async function severitiesOf(fields: string, changes: Changes): Promise<string[]> {
  const file = `prerequisites: { it: { ${fields} } }\n${changes.file ?? ''}`;
  const node = factsWith({ ...changes, file });
  return [...(await checkCircularWaitsOnDaemons(node)), ...(await checkCircularWaitsOnResources(node))].map(
    ({ severity }) => severity,
  );
}

describe('a wait for what a resource provides', () => {
  const resources = [
    primitive('fs', 'ocf:heartbeat:Filesystem', { directory: '/srv/data' }),
    primitive('vip', 'ocf:heartbeat:IPaddr2', { ip: '10.77.0.100' }),
    primitive('vip6', 'ocf:heartbeat:IPv6addr', { ipv6addr: 'fd00::100' }),
    primitive('mirror', 'ocf:linbit:drbd', { drbd_resource: 'r0' }),
    primitive('web', 'systemd:web'),
    primitive('login', 'ocf:heartbeat:iscsi', { target: 'iqn.2004-01.com.example:db' }),
    `<clone id="all">${primitive('agent', 'systemd:agent')}</clone>`,
  ];
  const files = {
    [cibPath]: cib(resources.join('')),
    '/etc/drbd.d/r0.res': 'resource r0 { device /dev/drbd0; }\n',
    '/etc/fstab': '10.77.0.100:/home /home nfs defaults\n10.77.0.50:/backup /backup nfs defaults\n',
  };

  it.each([
    ['all: [{ path: /srv/data/x }, { path: /y }]', ['error']],
    ['any: [{ path: /srv/data/x }]', ['error']],
    ['any: [{ all: [{ path: /srv/data/x }, { path: /y }] }, { path: /z }]', ['warning']],
    ['all: [{ path: /srv/data/x }, { path: /y }], required: false', ['warning']],
    ['device: /dev/drbd0', ['error']],
    ['device: /dev/drbd1', []],
    ['unit: home.mount', ['warning']],
    ['unit: srv-data.mount, start: true', ['warning']],
    ['unit: web, start: true', ['warning']],
    ['unit: agent', ['error']],
    ['iscsi: "iqn.2004-01.com.example:db"', ['warning']],
    ['iscsi: "iqn.2004-01.com.example:san"', []],
    ['unit: agent, start: true', []],
    ['unit: backup.mount', []],
    ['mount: /backup', []],
    ['http: "http://[fd00::100]/health"', ['warning']],
    ['http: "http://10.77.0.50/health"', []],
  ])('by `%s` gives %j', async (fields, expected) => {
    expect(await severitiesOf(fields, { files })).toEqual(expected);
  });

  it('is reported for a start that muster refuses, also if only a later service waits', async () => {
    const file = 'services: [corosync, pacemaker, { unit: pcsd, requires: [it] }]';
    expect(await severitiesOf('unit: web, start: true', { files, file })).toEqual(['warning']);
  });
});

describe('a wait for the pcsd of this node', () => {
  const socket = 'unix: /run/pcsd.socket';
  const pair = { 'pcsd.service': { wants: ['pcsd-ruby.service'] }, 'pcsd-ruby.service': { wants: ['pcsd.service'] } };
  const atBoot = { wantedBy: ['multi-user.target'] };

  it.each<[string, NonNullable<Changes['units']>, string[]]>([
    ['never ends if only its helper pulls it in', pair, ['error']],
    [
      'never ends if only a service of the file pulls it in',
      { 'pacemaker.service': { wants: ['pcsd.service'] } },
      ['error'],
    ],
    ['ends if its helper starts at boot', { ...pair, 'pcsd-ruby.service': { ...atBoot, wants: ['pcsd.service'] } }, []],
    ['never ends if a helper starts at boot that does not pull it in', { 'pcsd-ruby.service': atBoot }, ['error']],
  ])('%s', async (_, units, expected) => {
    expect(await severitiesOf(socket, { units })).toEqual(expected);
  });

  it.each(['/srv/jail/run/pcsd.socket', '/run/pcsd.socket2'])('is not assumed for %s', async path => {
    expect(await severitiesOf(`unix: ${path}`, {})).toEqual([]);
  });

  it('is found at the usual port if the settings of pcsd cannot be read', async () => {
    const files = { '/etc/default/pcsd': new Error('EACCES'), '/etc/sysconfig/pcsd': new Error('EACCES') };
    expect(await severitiesOf('tcp: "localhost:2224"', { files })).toEqual(['error']);
  });
});

describe('a wait for a unit that corosync pulls in', () => {
  const withCorosync = { 'corosync.service': { wants: ['helper.service'] }, 'helper.service': {} };

  it('is a warning even while the unit runs, because only a boot starts it in time', async () => {
    const units = { ...withCorosync, 'helper.service': { activeState: 'active' } } as const;
    expect(await severitiesOf('unit: helper', { units })).toEqual(['warning']);
  });

  it.each(['muster-gate.service', 'corosync.service'])('is only a warning if the unit starts after %s', async first => {
    const units = { ...withCorosync, 'helper.service': { after: [first] } };
    expect(await severitiesOf('unit: helper', { units })).toEqual(['warning']);
  });

  it('is an error if the unit requires corosync', async () => {
    const units = { ...withCorosync, 'helper.service': { requires: ['corosync.service'] } };
    expect(await severitiesOf('unit: helper', { units })).toContain('error');
  });

  it.each<[string, string, Changes]>([
    ['muster starts it', 'unit: helper, start: true', {}],
    ['the unit is to be inactive', 'unit: helper, state: inactive', {}],
    [
      'only a later service requires it',
      'unit: helper',
      { file: 'services: [corosync, pacemaker, { unit: pcsd, requires: [it] }]' },
    ],
    ['the boot pulls it in too', 'unit: helper', { units: { 'helper.service': { wantedBy: ['multi-user.target'] } } }],
  ])('is fine if %s', async (_, fields, changes) => {
    expect(await severitiesOf(fields, { ...changes, units: { ...withCorosync, ...changes.units } })).toEqual([]);
  });

  it('is not reported a second time if it is a deadlock on a service', async () => {
    expect(await severitiesOf('unit: corosync', {})).toEqual([]);
  });
});
