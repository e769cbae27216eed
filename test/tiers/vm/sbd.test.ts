/** A node with sbd, whose disk is a multipath map, and with an i6300esb watchdog. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findService, readFindings, readReport } from '../lab/support/site.ts';
import { IscsiArray } from '../../harnesses/vm/iscsi-array.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { recipes } from './support/manual.ts';
import {
  configPath,
  expectStartSoonAfter,
  installMuster,
  keepAs,
  mapOf,
  primitive,
  sbdLun,
  setUpCluster,
  setUpIscsi,
  setUpSbd,
  untilBootRunHasEnded,
  untilMusterWaitsFor,
} from './support/site.ts';

const disk = mapOf(sbdLun);
const recipe = `${recipes('sbd')}  login: { iscsi: any }\n`;
const crashMark = '/var/lib/muster/guard/running';

let lab: VmLab;
let node: VmNode;
let array: IscsiArray;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  array = new IscsiArray(lab.outside);
  await array.start([sbdLun]);
  const fence = primitive('fence', 'stonith:fence_sbd', { devices: disk });
  await setUpCluster(node, { resources: [fence], properties: { 'stonith-enabled': 'true' } });
  await setUpIscsi(node, [sbdLun]);
  await node.sh(`sbd -d ${disk} -1 20 -4 40 create`);
  await setUpSbd(node, disk);
  await installMuster(node, recipe);
  await keepAs(node, 'muster');
  await array.save(sbdLun);
});
afterAll(() => lab.down());

async function begin(): Promise<void> {
  await node.restore('muster');
  await array.stop();
  await array.restore(sbdLun);
}

/** `more` is added to the recipe once the cluster runs. */
async function bootWith(more: string): Promise<void> {
  await begin();
  await array.start([sbdLun]);
  await node.boot();
  expect(await untilBootRunHasEnded(node)).toBe('active');
  await node.write(configPath, recipe + more);
  await node.sh('muster install; sync');
}

it('a late disk starts neither corosync nor the watchdog until it is there', async () => {
  await begin();
  await array.openPortals();
  await node.boot();
  await node.waitForUnit('open-iscsi.service', 'failed');
  await untilMusterWaitsFor(node, 'sbd-device');
  expect(await node.read('/sys/class/watchdog/watchdog0/state')).toBe('inactive');
  await array.map([sbdLun]);
  await expectStartSoonAfter(node, () => array.exportTarget());
  expect(await node.read('/sys/class/watchdog/watchdog0/state')).toBe('active');
});

it('a fenced node with SBD_STARTMODE=clean is tried once, keeps the record of its crash, and follows the advice', async () => {
  await bootWith('rejoin: { pause: 5s }\n');
  const mark = await node.read(crashMark);
  await node.resetBy(
    `sed -i 's/^SBD_STARTMODE=.*/SBD_STARTMODE=clean/' /etc/default/sbd; sync; sbd -d ${disk} message n1 reset`,
  );
  await node.boot();
  expect(await untilBootRunHasEnded(node)).toBe('failed');

  const report = await readReport(node);
  expect(report.diagnosis?.cause?.code).toBe('sbd-fence-message');
  expect((await node.journal('sbd.service')).match(/Starting sbd\.service/g)).toHaveLength(1);
  const attempts = report.services.flatMap(service => service.attempts);
  expect(attempts.flatMap(({ log }) => log).join('\n')).toContain('sbd.service');
  await node.waitForUnit('muster-guard.service', 'inactive');
  expect(await node.sh(`ls ${crashMark}*; cat ${crashMark}`)).toBe(`${crashMark}\n${mark}`);

  const remedy = `sbd -d ${disk} message LOCAL clear`;
  expect(report.advice).toContain(remedy);
  await node.sh(`${remedy}; muster up`);
  await node.sh('muster down');
  await node.until('[ "$(ls /var/lib/muster/guard | xargs)" = clean ]');
});

it('SBD_DELAY_START=yes with a long msgwait is found by plan, and is tried once', async () => {
  await bootWith('');
  await node.sh(
    `muster down; sbd -d ${disk} -1 60 -4 120 create; sed -i 's/^SBD_DELAY_START=.*/SBD_DELAY_START=yes/' /etc/default/sbd`,
  );
  const found = (await readFindings(node)).find(({ code }) => code === 'timeouts');
  expect(found).toMatchObject({
    severity: 'error',
    message: expect.stringMatching(/sbd waits 2min .* after 1min 30s/) as string,
  });

  expect(await node.muster(['up'])).toMatchObject({ exitCode: 1 });
  const report = await readReport(node);
  expect([report.diagnosis?.cause?.code, findService(report, 'pacemaker.service').attempts.length]).toEqual([
    'sbd-start-timeout',
    1,
  ]);
  expect(await node.unit('corosync.service')).toMatchObject({ activeState: 'inactive' });
});

it('a reset by the watchdog holds the node until it is released', async () => {
  await bootWith('rejoin: { afterUncleanShutdown: hold }\n');
  await node.resetBy('kill -STOP "$(cat /run/sbd.pid)"');
  await node.boot();
  await untilBootRunHasEnded(node);
  expect(await readReport(node)).toMatchObject({ outcome: 'held' });
  await node.sh('muster release');
  await node.waitForUnit('pacemaker.service');
});

it('a power cut just after the start loses unsynced data, but not the record that the cluster ran', async () => {
  await bootWith('rejoin: { afterUncleanShutdown: hold }\n');
  await node.sh(`
    muster down
    until [ -e /var/lib/muster/guard/clean ]; do sleep 1; done
    sync
    systemctl restart --no-block muster
    until systemctl --quiet is-active corosync; do sleep 0.3; done
    echo unsynced >/root/witness`);
  await node.crash();
  await node.boot();
  await untilBootRunHasEnded(node);
  expect((await node.exec(['cat', '/root/witness'])).stdout).toBe('');
  expect(await readReport(node)).toMatchObject({ outcome: 'held' });
});
