/** Each way to put muster in front of the daemons or to take it away, from each kind of node, killed at each change. */
import { describe, expect, test } from 'vitest';
import { daemonsEnabledFlagPath } from '../../../src/start/gate/cluster-enabled.ts';
import { installRecordPath } from '../../../src/system/muster-units.ts';
import { config } from '../../advice/support/node.ts';
import {
  changeRecord,
  nodeOf010,
  nodeOf020,
  siteFile,
  startsFolder,
  tracesOfMuster,
  type Form,
} from './support/earlier.ts';
import {
  distribution,
  installed,
  killedEverywhere,
  machine,
  stack,
  unitFolder,
  type Machine,
} from './support/machine.ts';
import { nextBoot, withoutMuster } from './support/next-boot.ts';

const qdevice = 'corosync-qdevice.service';
const device = { [qdevice]: { unitFileState: 'disabled', requires: ['corosync.service'] } };
const masked = { 'pacemaker.service': { loadState: 'masked', unitFileState: 'masked' } } as const;
/** A unit that requires pacemaker starts even a disabled cluster on a node without muster. */
const onlyOrdered = { 'site-app.service': { unitFileState: 'disabled', after: ['pacemaker.service'] } };
const site = { 'exporter.service': { unitFileState: 'enabled' } };

type Prepare = (form: Form) => Machine | Promise<Machine>;

function plainNode(form: Form): Machine {
  const node = machine(site);
  if (form === 'a package') node.usePackage();
  return node;
}

async function ofToday(form: Form): Promise<Machine> {
  const node = plainNode(form);
  await node.install(siteFile);
  return node;
}

function withDevice(form: Form): Machine {
  const node = nodeOf020(form, { ...device, ...onlyOrdered });
  node.tree.put(`${unitFolder}/pacemaker.service.wants/${qdevice}`, '');
  return node;
}

const changed =
  (prepare: Prepare, change: (node: Machine) => unknown): Prepare =>
  async form => {
    const node = await prepare(form);
    await change(node);
    return node;
  };
const disabling = (units: readonly string[]) => (node: Machine) => node.systemd.disable(units);
const loseRecord = (node: Machine) => node.tree.content.delete(installRecordPath);

const enabledNodes: [string, Prepare][] = [
  ['0.1.0', form => nodeOf010(form, site)],
  ['0.2.0', nodeOf020],
  ['0.2.0 with a quorum device', withDevice],
  ['0.2.0 whose record is lost', changed(nodeOf020, loseRecord)],
];
const disabledNodes: [string, Prepare][] = [
  ['pcs cluster disable', changed(withDevice, disabling([...stack, qdevice]))],
  ['crm cluster disable', changed(withDevice, disabling(['pacemaker.service']))],
  ['crm cluster disable and a lost record', changed(changed(withDevice, loseRecord), disabling(['pacemaker.service']))],
  ['systemctl mask pacemaker', form => nodeOf020(form, { ...masked, ...onlyOrdered })],
];

const install = (node: Machine) => node.install(siteFile);
const migrate = (node: Machine) => node.migrate(siteFile);
const uninstall = (node: Machine) => node.uninstall();
const ways: [string, Form, (node: Machine) => Promise<string[]>][] = [
  ['muster install', 'by hand', install],
  ['an upgrade', 'a package', migrate],
];
const wholeCluster = /^\d+: (as before|through muster)$/;

/** After each kill the next boot matches `boot`, and a second run leaves the disk that one whole run leaves. */
async function expectSafe(
  prepare: () => ReturnType<Prepare>,
  verb: (node: Machine) => Promise<unknown>,
  boot: RegExp,
): Promise<Machine> {
  const outcome = (node: Machine) => {
    const record = node.record();
    const paths = record?.files.map(({ path }) => path).toSorted();
    return { ...node.disk(), [installRecordPath]: record && { ...record, files: paths } };
  };
  const whole = await prepare();
  await verb(whole);
  const instants = await killedEverywhere(prepare, verb, async (node, instant) => {
    expect(`${instant}: ${nextBoot(node)}`).toMatch(boot);
    await verb(node);
    expect(outcome(node), `after change ${instant}`).toEqual(outcome(whole));
  });
  expect(instants).toBeGreaterThan(8);
  return whole;
}

describe.each(ways)('%s (%s), killed before each change', (_, form, verb) => {
  const nodes = verb === migrate ? enabledNodes : [['a plain node', plainNode] as const, ...enabledNodes];

  test.each(nodes)('%s always starts its whole cluster', async (_, prepare) => {
    const node = await expectSafe(() => prepare(form), verb, wholeCluster);
    expect([nextBoot(node), withoutMuster(node)]).toEqual(['through muster', 'as before']);
    expect(node.enabledUnits()).toEqual(expect.arrayContaining([...installed, 'exporter.service']));
    expect(tracesOfMuster(node).filter(path => /muster-starts|(?<!pcsd\.service)\.d\/50-muster/.test(path))).toEqual(
      [],
    );
    expect(node.record()).toMatchObject({ complete: true, units: [] });
    await node.uninstall();
    expect(nextBoot(node)).toBe('as before');
    // Without a record, muster cannot tell its earlier units from those of somebody else.
    expect(tracesOfMuster(node).filter(path => !/system\/muster(-guard)?\.service$/.test(path))).toEqual([]);
  });

  test.each(disabledNodes)('0.2.0 after %s never starts a daemon', async (_, prepare) => {
    const node = await expectSafe(() => prepare(form), verb, /: nothing$/);
    expect(nextBoot(node)).toBe('nothing');
  });

  test('a unit that is given back does not start a disabled cluster', async () => {
    const prepare = changed(nodeOf020, disabling(stack));
    const node = await expectSafe(() => prepare(form), verb, /: nothing$/);
    expect([node.enabledUnits().includes('site-app.service'), nextBoot(node)]).toEqual([true, 'nothing']);
  });

  test('corosync is never enabled before pacemaker, or its package would restart it alone', async () => {
    const node = nodeOf010(form);
    await verb(node);
    expect(node.changes.filter(change => /^enable (coro|pace)/.test(change))).toEqual([
      'enable pacemaker.service',
      'enable corosync.service',
    ]);
  });

  test('the links are synced to disk before the marker is written', async () => {
    const node = nodeOf010(form);
    await verb(node);
    const synced = node.changes.indexOf(`sync ${unitFolder}/multi-user.target.wants/`);
    expect(synced).toBeGreaterThan(node.changes.findLastIndex(change => change.startsWith('enable ')));
    expect(node.changes.indexOf(`write ${daemonsEnabledFlagPath}`)).toBeGreaterThan(synced);
  });

  test('a link that points at nothing counts as enabled', async () => {
    const node = nodeOf020(form, onlyOrdered);
    for (const unit of stack) node.tree.dangling.add(`${startsFolder}/${unit}`);
    expect(nextBoot(node)).toBe('nothing');
    expect((await verb(node)).join('\n')).not.toContain('disabled on this node');
    expect([nextBoot(node), withoutMuster(node)]).toEqual(['through muster', 'as before']);
  });

  test('the quorum device stays enabled, as its vendor means it', async () => {
    const node = withDevice(form);
    await verb(node);
    expect(Object.keys(node.disk()).filter(path => path.endsWith(`/${qdevice}`))).toEqual([
      `${unitFolder}/multi-user.target.wants/${qdevice}`,
    ]);
  });

  test('a masked pacemaker of 0.2.0 is enabled once somebody unmasks it', async () => {
    const node = nodeOf020(form, masked);
    await verb(node);
    expect(node.enabledUnits()).toEqual(expect.arrayContaining(stack));
  });

  test('with a masked pacemaker of 0.1.0, muster remembers what it has disabled', async () => {
    const node = nodeOf010(form, masked);
    await verb(node);
    expect([node.tree.text(daemonsEnabledFlagPath), withoutMuster(node)]).toEqual([undefined, 'nothing']);
    expect(node.record()?.units).toEqual(expect.arrayContaining(distribution));
  });

  test('foreign units are given back, but not a timer that only starts a daemon', async () => {
    const off = { unitFileState: 'disabled' };
    const node = nodeOf020(form, { 'delay.timer': off, 'backup.timer': off });
    node.tree.put(`${unitFolder}/delay.timer`, '[Timer]\nOnBootSec=60\nUnit=pacemaker.service\n');
    node.tree.put(`${unitFolder}/backup.timer`, '[Timer]\nOnCalendar=daily\n');
    changeRecord(node, { units: [...(node.record()?.units ?? []), 'delay.timer', 'backup.timer', 'removed.service'] });
    expect((await verb(node)).filter(line => line.includes('had disabled'))).toEqual([
      'enable site-app.service, because muster had disabled it',
      'enable backup.timer, because muster had disabled it',
    ]);
    expect(node.record()?.units).toEqual(['delay.timer']);
    // From now on they belong to their administrator again.
    await node.systemd.disable(['site-app.service']);
    expect(await node.install(siteFile)).not.toContainEqual(expect.stringMatching(/^enable /));
    expect(await node.uninstall()).toContain('enable delay.timer');
    expect(node.enabledUnits()).not.toContain('site-app.service');
  });
});

test.each([['a plain node', plainNode] as const, ...enabledNodes.slice(0, 2)])(
  'muster install of a package, killed before each change: %s always starts its whole cluster',
  async (_, prepare) => {
    const node = await expectSafe(() => prepare('a package'), install, wholeCluster);
    expect([nextBoot(node), withoutMuster(node)]).toEqual(['through muster', 'as before']);
  },
);

describe('muster uninstall, killed before each change', () => {
  // With a package it takes the same steps, but leaves the program.
  const form = 'by hand';

  test.each([['this version', ofToday] as const, ...enabledNodes])(
    '%s always starts its whole cluster',
    async (_, prepare) => {
      const node = await expectSafe(() => prepare(form), uninstall, wholeCluster);
      expect([nextBoot(node), node.record()]).toEqual(['as before', null]);
      expect(node.enabledUnits()).toEqual(expect.arrayContaining(distribution));
      expect(tracesOfMuster(node).filter(path => !/system\/muster(-guard)?\.service$/.test(path))).toEqual([]);
    },
  );

  test.each([['pcs cluster disable with this version', changed(ofToday, disabling(stack))] as const, ...disabledNodes])(
    'after %s it never starts a daemon',
    async (_, prepare) => {
      const node = await expectSafe(() => prepare(form), uninstall, /: nothing$/);
      expect(nextBoot(node)).toBe('nothing');
    },
  );

  test('after an upgrade that was killed itself, it leaves the whole cluster', async () => {
    for (const [, prepare] of enabledNodes.slice(0, 2))
      await killedEverywhere(
        () => prepare(form),
        install,
        async (node, instant) => {
          await node.uninstall();
          expect(`${instant}: ${nextBoot(node)}`).toMatch(/as before/);
          expect(tracesOfMuster(node)).toEqual([]);
        },
      );
  });
});

describe('a platform that uses corosync without pacemaker', () => {
  const file = config('services: [corosync]');
  const platform = ['pve-cluster.service', 'pveproxy.service', 'pve-guests.service'];
  const missing = { loadState: 'not-found', unitFileState: '' } as const;
  const platformNode = (unitFileState: string) =>
    machine({
      'pacemaker.service': missing,
      'pcsd.service': missing,
      'pve-cluster.service': { unitFileState, wants: ['corosync.service'], before: ['corosync.service'] },
      'pveproxy.service': { unitFileState, wants: ['pve-cluster.service'] },
      'pve-guests.service': { unitFileState, requires: ['pveproxy.service'] },
    });

  test('keeps all its services', async () => {
    const node = platformNode('enabled');
    expect(await node.install(file)).not.toContainEqual(expect.stringMatching(/^(disable|note)/));
    expect(node.enabledUnits()).toEqual(['corosync.service', 'muster.service', 'muster-gate.service', ...platform]);
    await node.uninstall();
    expect(node.enabledUnits()).toEqual(['corosync.service', ...platform]);
  });

  test.each(['install', 'uninstall'])('gets back by %s those that an earlier muster has disabled', async verb => {
    const node = platformNode('disabled');
    changeRecord(node, { schema: 'muster.install/1', complete: true, units: platform, files: [] });
    await (verb === 'install' ? node.install(file) : node.uninstall());
    expect(node.enabledUnits()).toEqual(expect.arrayContaining(['corosync.service', ...platform]));
  });
});

test.each([
  ['bad', '# ok\n[Unit] After=dbus.service\n', 'systemd cannot read /etc/systemd/system/pacemaker.service.d/a.conf:2'],
  ['bad', '[Unit]\r\n', 'pacemaker.service is missing or has a broken file'],
  ['masked', '', 'pacemaker.service is masked'],
])('install explains a %s pacemaker with the drop-in %j', async (unitFileState, text, words) => {
  const node = machine({ 'pacemaker.service': { unitFileState } });
  node.tree.put(`${unitFolder}/pacemaker.service.d/a.conf`, text);
  expect((await install(node)).join('\n')).toContain(words);
});
