/** A node whose file system lies on a multipath map over two iSCSI portals. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readFindings, readReport } from '../lab/support/site.ts';
import { IscsiArray } from '../../harnesses/vm/iscsi-array.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { recipes } from './support/manual.ts';
import {
  addBatchAgent,
  configPath,
  dataLun,
  expectStartSoonAfter,
  installMuster,
  keepAs,
  mapOf,
  primitive,
  setUpCluster,
  setUpIscsi,
  storyOfLastBoot,
  untilBootRunHasEnded,
  untilMounted,
  untilMusterWaitsFor,
} from './support/site.ts';

const recipe = recipes('iSCSI and multipath');
const map = mapOf(dataLun);

let lab: VmLab;
let node: VmNode;
let array: IscsiArray;
let ofInit: string;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  array = new IscsiArray(lab.outside);
  await array.start([dataLun]);
  const data = primitive('data', 'ocf:heartbeat:Filesystem', { device: map, directory: '/srv/data', fstype: 'ext4' });
  await setUpCluster(node, { resources: [data] });
  await setUpIscsi(node, [dataLun]);
  await addBatchAgent(node, '/srv/data');
  await node.sh(`mkfs.ext4 -q ${map}; sync`);
  await node.save('enable');
  await installMuster(node);
  ofInit = await node.read(configPath);
  await keepAs(node, 'muster');
  await array.save(dataLun);
});
afterAll(() => lab.down());

/** Leaves the node and the array off. `prepare` runs in a boot without the cluster and its storage. */
async function begin(way: 'enable' | 'muster', prepare?: () => Promise<unknown>): Promise<void> {
  await node.restore(way);
  await array.stop();
  await array.restore(dataLun);
  if (prepare) await node.change(prepare);
}

const withFile = (file: string) => () => node.write(configPath, file);
const sessions = (): Promise<string> => node.sh('ls /sys/class/iscsi_session');

describe('an array that is off for longer than the login unit tries', () => {
  const bootWithoutArray = async (): Promise<void> => {
    await node.cut('san0', 'san1');
    await node.boot();
    await node.waitForUnit('open-iscsi.service', 'failed');
  };
  const powerOn = async (): Promise<void> => {
    await array.start([dataLun]);
    await node.heal('san0', 'san1');
  };

  it('is used at once with the recipe, also in a later invocation', async () => {
    await begin('muster', withFile(`${recipe}deadline: 1min\n`));
    await bootWithoutArray();
    await expectStartSoonAfter(node, powerOn);
    await untilMounted(node, '/srv/data');
    expect(await readReport(node)).toMatchObject({
      outcome: 'ready',
      attempt: { number: expect.any(Number) as number },
    });
  });

  it('leaves the file system of a node with systemctl enable failed', async () => {
    await begin('enable');
    await bootWithoutArray();
    await powerOn();
    await node.until('crm_mon --one-shot | grep -q "data.*start.*returned"');
    expect(await node.sh('crm_failcount --query --resource data')).toContain('INFINITY');
  });
});

it('one dead path of two delays the cluster hardly more than with systemctl enable', async () => {
  const startedAt = async (way: 'enable' | 'muster'): Promise<number> => {
    await begin(way);
    await array.start([dataLun]);
    await node.cut('san1');
    await node.boot();
    await untilMounted(node, '/srv/data');
    expect(await node.unit('open-iscsi.service')).toMatchObject({ activeState: 'activating' });
    return (await node.unit('pacemaker.service')).activeEnter;
  };
  const [enabled, withMuster] = [await startedAt('enable'), await startedAt('muster')];
  console.info(
    `pacemaker was active after ${Math.round(enabled)} ms, and with muster after ${Math.round(withMuster)} ms`,
  );
  expect(withMuster - enabled).toBeLessThan(15_000);
});

it('an array that opens its portals before it exports the target is used at once with the file of init', async () => {
  expect(ofInit).toContain('iscsi: { iscsi: any, ');
  await begin('muster');
  await array.openPortals();
  await array.map([dataLun]);
  await node.boot();
  await node.waitForUnit('open-iscsi.service', 'failed');
  await node.until(`journalctl --boot --unit muster | grep -q 'not logged in to any iSCSI target: .*login'`);
  await expectStartSoonAfter(node, () => array.exportTarget());
});

it.each(['any', 'iqn.2004-01.com.example:san'])(
  '`iscsi: %s` logs in to a late array whose records say onboot',
  async target => {
    await begin('muster', async () => {
      await node.sh('iscsiadm -m node -o update -n node.startup -v onboot');
      await node.write(configPath, `version: 1\nprerequisites: { san: { iscsi: "${target}" } }\n`);
    });
    await node.boot();
    await untilMusterWaitsFor(node, 'san');
    await expectStartSoonAfter(node, () => array.start([dataLun]));
  },
);

it('LUNs that are mapped after the login are found, without a new session', async () => {
  await begin('muster');
  await array.openPortals();
  await array.exportTarget();
  await node.boot();
  await node.waitForUnit('open-iscsi.service');
  await untilMusterWaitsFor(node, 'mpath');
  const before = await sessions();
  expect((await node.muster(['check', '--format', 'json'])).stdout).toContain('but it shows no disk');
  await expectStartSoonAfter(node, () => array.map([dataLun]));
  expect(await sessions()).toBe(before);
});

it('an unrelated target that is off delays nothing, with the file of init', async () => {
  await begin('muster', async () => {
    await node.sh('iscsiadm -m node -o new -T iqn.2004-01.com.example:backup -p 10.9.0.99:3260');
    await installMuster(node);
  });
  await array.start([dataLun]);
  await node.boot();
  expect(await untilBootRunHasEnded(node)).toBe('active');
  expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
  expect((await node.unit('pacemaker.service')).activeEnter).toBeLessThan(30_000);
});

it('a login unit that stays active after a failure, as on RHEL, keeps nothing from the array', async () => {
  await begin('muster', async () => {
    const unit = (lines: string) =>
      `[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target\n${lines}`;
    const oneshot = '[Service]\nType=oneshot\nRemainAfterExit=yes\n';
    await node.sh('systemctl disable open-iscsi');
    await node.write(
      '/etc/systemd/system/iscsi.service',
      unit(`${oneshot}ExecStart=-iscsiadm -m node --loginall=automatic -W\n`),
    );
    const starter = `${oneshot}ExecStart=systemctl start --no-block iscsi.service\n[Install]\nWantedBy=sysinit.target\n`;
    await node.write('/etc/systemd/system/iscsi-starter.service', unit(starter));
    await node.sh('systemctl enable iscsi-starter');
    await installMuster(node);
    expect(await node.read(configPath)).toContain('iscsi: any');
  });
  await array.openPortals();
  await array.map([dataLun]);
  await node.boot();
  await node.waitForUnit('iscsi.service');
  await node.until(`journalctl --boot --unit muster | grep -q 'not logged in to any iSCSI target: .*login'`);
  await expectStartSoonAfter(node, () => array.exportTarget());
});

it('a failed login unit with start: true is started again at boot, and ends a run by hand', async () => {
  const file = `version: 1\nprerequisites:\n  login: { unit: open-iscsi, start: true }\n  lun: { device: ${map} }\n`;
  await begin('muster', withFile(file));
  await array.openPortals();
  await array.map([dataLun]);
  await node.boot();
  await node.until(`[ "$(journalctl --boot --unit open-iscsi | grep -c 'Failed to start')" -ge 5 ]`);
  expect((await readFindings(node)).map(({ code }) => code)).toContain('iscsi-login');
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 4 });
  await untilMusterWaitsFor(node, 'login');
  await expectStartSoonAfter(node, () => array.exportTarget());
});

it('a map is not met while all its paths are dead, or while the array has unmapped its LUN', async () => {
  const untilMet = () => node.until('muster check san-lun');
  const untilWithoutPath = () => node.until(`muster check san-lun --format json | grep -q 'has no working path'`);
  await begin('muster', () => node.sh('systemctl disable corosync pacemaker').then(withFile(recipe)));
  await array.start([dataLun]);
  await node.boot();
  await untilMet();
  await node.cut('san0');
  await node.until('multipath -ll | grep -q failed');
  expect(await node.muster(['check', 'san-lun'])).toMatchObject({ exitCode: 0 });
  await node.cut('san1');
  await untilWithoutPath();
  await node.heal('san0', 'san1');
  await untilMet();
  await node.until('! multipath -ll | grep -q failed');
  await array.unmap(dataLun);
  await untilWithoutPath();
  expect(await node.sh('cat /sys/block/sd?/device/state')).toBe('running\nrunning');
});

describe('at an orderly reboot', () => {
  const steps = {
    'state written': /^state written/,
    unmounted: /unmounted \/srv\/data successfully|srv-data\.mount: Deactivated/,
    'pacemaker stopped': /^Stopped pacemaker\.service/,
    'storage stops': /^Stopping (blk-availability|open-iscsi|iscsid|multipathd)\.service/,
  };
  const storyOfReboot = async (): Promise<string[]> => {
    await array.start([dataLun]);
    await node.boot();
    await untilMounted(node, '/srv/data');
    await node.waitForUnit('batch-agent.service');
    await node.poweroff();
    await node.boot();
    await untilMounted(node, '/srv/data');
    return await storyOfLastBoot(node, steps);
  };

  it('a service after pacemaker writes to the file system, and the storage stops last', async () => {
    const agent =
      '  data: { mount: /srv/data }\nservices: [corosync, pacemaker, { unit: batch-agent, requires: [data] }]\n';
    await begin('muster', () => installMuster(node, recipe + agent));
    expect(await storyOfReboot()).toEqual(Object.keys(steps));
    expect(await node.read('/srv/data/state')).toBe('kept');
  });

  it('with systemctl enable, that service writes into the empty mount point', async () => {
    await begin('enable', () => node.sh('systemctl enable batch-agent'));
    expect((await storyOfReboot())[0]).not.toBe('state written');
    expect(await node.sh('ls /srv/data')).not.toContain('state');
  });
});
