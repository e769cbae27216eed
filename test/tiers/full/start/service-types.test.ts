/** "Once my service is in operation" holds on a real systemd for every sort of service. */
import { describe, expect, test } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { bootHasEnded, bootWaits, phases, untilTwoMoreHeartbeats, type Phase } from '../../lab/support/boot-phases.ts';
import { countStarts } from '../../lab/support/journal.ts';
import {
  addUnit,
  awaitBootRun,
  clusterWasNeverStarted,
  deploy,
  dropIn,
  findService,
  readFindings,
  readReport,
} from '../../lab/support/site.ts';
import { expectStartsAfter, it, provideData, untilMusterWaits } from '../../node/support/gated-node.ts';

const store = 'store.service';
const storeFile = `/etc/systemd/system/${store}`;
const runs = '[Service]\nExecStart=/bin/sleep infinity\n';
const untilCaughtUp =
  'while [ -e /run/muster/muster-fallback ] || systemctl list-jobs | grep muster-catch-up; do sleep 0.2; done';

async function bootWith(node: LabNode, { fields }: Phase, entry = store): Promise<void> {
  await deploy(node, {
    config: `version: 1\n${fields}prerequisites:\n  store: ${entry}\n  data: { path: /srv/data }\n`,
  });
  await node.boot();
}

async function expectClusterWaits(node: LabNode): Promise<void> {
  await untilTwoMoreHeartbeats(node);
  expect(await clusterWasNeverStarted(node), 'the cluster waits').toBe(true);
}

async function expectReady(node: LabNode): Promise<void> {
  expect(await awaitBootRun(node)).toBe('active');
  expect((await readReport(node)).outcome).toBe('ready');
}

describe('a service that runs on demand', () => {
  async function bootOnDemand(node: LabNode, unitLines = ''): Promise<void> {
    const untilIdle = `/bin/sh -c 'until [ -e /run/idle ]; do sleep 0.2; done'`;
    await node.write(storeFile, `[Unit]\n${unitLines}\n[Service]\nExecStart=${untilIdle}\n`);
    await addUnit(node, 'store.socket', '[Socket]\nListenStream=/run/store.sock\n');
    await bootWith(node, bootHasEnded);
  }

  it.concurrent('is started once, and stays met for the boot and for a start by hand', async ({ node }) => {
    await bootOnDemand(node);
    await node.waitForUnit(store);
    await node.write('/run/idle', '');
    await node.waitForUnit(store, 'inactive');
    await node.systemctl('daemon-reload');
    await provideData(node);
    await expectReady(node);
    expect((await readFindings(node)).map(({ code }) => code)).toContain('on-demand');

    await node.systemctl('stop', 'corosync');
    expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
    expect(await countStarts(node, store)).toBe(1);
  });

  it.concurrent('is unmet after a stop, until somebody starts it', async ({ node }) => {
    await bootOnDemand(node);
    await bootHasEnded.reach(node);
    await node.systemctl('stop', store);
    await untilMusterWaits(node, 'store');
    await provideData(node);
    await node.systemctl('kill', '--signal=KILL', 'muster');
    await expectClusterWaits(node);
    await node.systemctl('start', store);
    await node.waitForUnit('muster.service');
  });

  it.concurrent('is unmet if systemd skips its start', async ({ node }) => {
    await provideData(node);
    await bootOnDemand(node, 'ConditionPathExists=/dev/absent');
    await expectClusterWaits(node);
    expect((await node.muster(['check'])).stdout).toContain('/dev/absent');
  });
});

describe('a service that depends on the parked cluster', () => {
  it.concurrent('keeps running with StopWhenUnneeded=, and stops with the cluster', async ({ node }) => {
    await node.write(storeFile, `[Unit]\nStopWhenUnneeded=yes\n${runs}`);
    await dropIn(node, 'corosync.service', `[Unit]\nWants=${store}\nAfter=${store}\n`);
    await bootWith(node, bootHasEnded);
    await bootHasEnded.reach(node);
    await node.systemctl('daemon-reload');
    await expectClusterWaits(node);
    await provideData(node);
    await expectReady(node);
    expect(await countStarts(node, store)).toBe(1);

    await node.systemctl('stop', 'corosync');
    await node.waitForUnit(store, 'inactive');
    await node.write(
      '/etc/muster/muster.yaml',
      'version: 1\nprerequisites: [{ unit: store, start: true, stable: 2s }]\n',
    );
    expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
  });

  it.concurrent('keeps running with StopWhenUnneeded= if only muster wants it', async ({ node }) => {
    await node.write(storeFile, `[Unit]\nStopWhenUnneeded=yes\n${runs}`);
    await provideData(node);
    await bootWith(node, bootWaits, '{ unit: store, start: true }');
    await expectReady(node);
    expect(await node.muster(['check'])).toMatchObject({ exitCode: 0 });

    await node.systemctl('stop', 'corosync');
    await node.waitForUnit(store, 'inactive');
  });

  it.concurrent.for(phases)(
    'keeps running with StopWhenUnneeded= after `muster uninstall` $when',
    async (phase, { node }) => {
      await node.write(storeFile, `[Unit]\nStopWhenUnneeded=yes\n${runs}`);
      await bootWith(node, phase, '{ unit: store, start: true }');
      await phase.reach(node);
      await node.execChecked(['muster', 'uninstall']);
      await provideData(node);
      await node.waitForUnit('pacemaker.service');
      await node.execChecked(['sh', '-c', untilCaughtUp]);
      await expectStoreOutlastsReload(node);
    },
  );

  it.concurrent.for(['muster uninstall', 'systemctl restart pacemaker'])(
    'keeps running with StopWhenUnneeded= after a quick boot and %s',
    async (command, { node }) => {
      await node.write(storeFile, `[Unit]\nStopWhenUnneeded=yes\n${runs}`);
      await provideData(node);
      await bootWith(node, bootWaits, '{ unit: store, start: true }');
      await expectReady(node);
      await node.execChecked(['sh', '-ec', `${command}; ${untilCaughtUp}`]);
      await expectStoreOutlastsReload(node);
    },
  );

  it.concurrent('outlasts pacemaker with StopWhenUnneeded= if somebody stops corosync', async ({ node }) => {
    await node.write(storeFile, `[Unit]\nStopWhenUnneeded=yes\n${runs}`);
    const record = `systemctl show -P ActiveState ${store} >/run/at-stop`;
    await dropIn(node, 'pacemaker.service', `[Service]\nExecStopPost=/bin/sh -c '${record}'\n`);
    await provideData(node);
    await bootWith(node, bootWaits, '{ unit: store, start: true }');
    await expectReady(node);
    await node.systemctl('stop', 'corosync');
    await node.waitForUnit(store, 'inactive');
    expect((await node.execChecked(['cat', '/run/at-stop'])).trim()).toBe('active');
  });

  async function expectStoreOutlastsReload(node: LabNode): Promise<void> {
    await node.systemctl('daemon-reload');
    expect([(await node.unit(store)).activeState, await countStarts(node, store)]).toEqual(['active', 1]);
  }

  async function waitBesideBoundPort(node: LabNode): Promise<void> {
    await addUnit(node, store, '[Unit]\nBindsTo=pacemaker.service\n[Service]\nExecStart=/bin/nc -lk 127.0.0.1 7000\n');
    await bootWith(node, bootHasEnded, '{ all: [{ unit: store }, { tcp: "127.0.0.1:7000" }] }');
    await bootWaits.reach(node);
  }

  it.concurrent('keeps running with BindsTo= after `muster uninstall`, which starts the cluster', async ({ node }) => {
    await waitBesideBoundPort(node);
    await node.execChecked(['muster', 'uninstall']);
    await expectStoreOutlastsReload(node);
    await node.waitForUnit('pacemaker.service');
  });

  it.concurrent('keeps its port open beyond bootWait if it has BindsTo=', async ({ node }) => {
    await waitBesideBoundPort(node);
    await node.systemctl('daemon-reload');
    await expectClusterWaits(node);
    await provideData(node);
    await expectReady(node);
    expect(await countStarts(node, store)).toBe(1);
  });

  /** A prerequisite after multi-user.target makes muster park in spite of a bound service. */
  async function bootAndPark(node: LabNode): Promise<void> {
    await addUnit(node, 'last.service', `[Unit]\nAfter=multi-user.target\n${runs}`);
    await bootWith(node, bootHasEnded, '{ all: [{ unit: store }, { unit: last }] }');
    await bootHasEnded.reach(node);
  }

  it.concurrent('starts again with the cluster if it has BindsTo=', async ({ node }) => {
    await addUnit(node, store, `[Unit]\nBindsTo=pacemaker.service\nBefore=pacemaker.service\n${runs}`);
    await bootAndPark(node);
    await node.systemctl('daemon-reload');
    await provideData(node);
    await expectReady(node);
    await expectStartsAfter(node, 'pacemaker.service', store);
  });

  it.concurrent('starts again with the cluster if it has BindsTo= and a socket', async ({ node }) => {
    await addUnit(node, store, `[Unit]\nBindsTo=pacemaker.service\nBefore=pacemaker.service\n${runs}`);
    await addUnit(node, 'store.socket', '[Socket]\nListenStream=/run/store.sock\n');
    await bootAndPark(node);
    await node.systemctl('daemon-reload');
    await node.waitForUnit(store, 'inactive');
    await provideData(node);
    await expectReady(node);
    await expectStartsAfter(node, 'pacemaker.service', store);
  });

  it.concurrent('starts again with the cluster if it has BindsTo= and is late itself', async ({ node }) => {
    const untilParked = `/bin/sh -c 'while systemctl list-jobs | grep -q pacemaker; do sleep 0.2; done'`;
    await addUnit(node, store, `[Unit]\nBindsTo=pacemaker.service\n${runs}ExecStartPre=${untilParked}\n`);
    await bootAndPark(node);
    await node.waitForUnit(store, 'inactive');
    await provideData(node);
    await expectReady(node);
    await node.waitForUnit(store);
  });
});

describe('a service that requests pacemaker itself', () => {
  const units = {
    'ExecStartPost=': `${runs}ExecStartPost=/bin/systemctl start pacemaker\n`,
    'its script': `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -ec 'systemctl start corosync; systemctl start pacemaker'\n`,
  };
  for (const [where, text] of Object.entries(units))
    for (const phase of phases)
      it.concurrent(`in ${where} comes up with the cluster, with ${phase.fields.split('\n')[0] ?? ''}`, async ({
        node,
      }) => {
        await addUnit(node, store, text);
        await provideData(node);
        await bootWith(node, phase);
        expect(await awaitBootRun(node)).toBe('active');
        await node.waitForUnit(store);
        expect(await countStarts(node, store)).toBe(1);
      });

  it.concurrent('by Wants= is started without the cluster', async ({ node }) => {
    await node.write(storeFile, `[Unit]\nWants=pacemaker.service\nBefore=pacemaker.service\n${runs}`);
    await bootWith(node, bootWaits, '{ unit: store, start: true }');
    await node.waitForUnit(store);
    await expectClusterWaits(node);
    await provideData(node);
    await expectReady(node);
  });

  it.concurrent('by Wants= is not started until a unit that it requires works', async ({ node }) => {
    await node.write('/etc/systemd/system/shelf.service', `[Unit]\nAssertPathExists=/run/shelf\n${runs}`);
    await node.write(
      storeFile,
      `[Unit]\nWants=pacemaker.service\nRequires=shelf.service\nAfter=shelf.service\n${runs}`,
    );
    await provideData(node);
    await bootWith(node, bootWaits, '{ unit: store, start: true }');
    await bootWaits.reach(node);
    await node.write('/run/shelf', '');
    await expectReady(node);
    await expectStartsAfter(node, store, 'shelf.service');
  });
});

it('a service that keeps crashing does not count, and the check warns of it', async ({ node }) => {
  const command = `/bin/sh -c 'sleep 1; while [ -e /run/repaired ]; do sleep 0.2; done; exit 1'`;
  await addUnit(
    node,
    store,
    `[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=${command}\nRestart=always\nRestartSec=1\n`,
  );
  await bootWith(node, bootHasEnded);
  await poll('it has crashed', minTimeoutMs, async () => (await node.unit(store)).restarts > 0);
  await provideData(node);
  await poll('it keeps crashing', minTimeoutMs, async () => (await node.unit(store)).restarts > 4);
  await expectClusterWaits(node);
  await node.write('/run/repaired', '');
  await expectReady(node);

  await node.execChecked(['rm', '/run/repaired']);
  const { exitCode, stdout } = await node.muster(['status', '--check']);
  expect(stdout).toContain('store.service keeps crashing');
  expect(exitCode).toBe(1);
  expect((await readFindings(node)).map(({ code }) => code)).toContain('crash-loop');
});

test('with two nodes, plan says that a required entry can keep both down, and its way out ends the note', async () => {
  await using lab = await Lab.create({ nodes: 2, daemons: 'dummy' });
  const node = lab.node('n1');
  const codesWith = async (entry: string): Promise<string[]> => {
    await node.write('/etc/muster/muster.yaml', `version: 1\nprerequisites: [${entry}]\n`);
    return (await readFindings(node)).map(({ code }) => code);
  };
  await node.boot();
  await node.waitForBoot();
  expect(await codesWith('{ path: /srv }')).toContain('cluster-waits');
  expect(await codesWith('{ path: /srv, required: false, timeout: 1min }')).not.toContain('cluster-waits');
});

test('a service after pacemaker waits for a resource, and gets its attempts', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  const diesOnce = `/bin/sh -c 'sleep 1; mkdir /run/api-died && exit 1; exec sleep infinity'`;
  await node.write('/etc/systemd/system/backend.service', runs);
  await node.write(
    '/etc/systemd/system/api.service',
    `[Service]\nExecStart=${diesOnce}\n[Install]\nWantedBy=multi-user.target\n`,
  );
  const services = 'services: [corosync, pacemaker, { unit: api, requires: [backend] }]';
  await deploy(node, {
    config: `version: 1\nprerequisites: { backend: { resource: backend } }\n${services}\n`,
    atBoot: false,
  });
  await node.boot();
  await node.waitForBoot();
  expect(await node.muster(['install'])).toMatchObject({ exitCode: 0 });
  await node.poweroff();
  await node.boot();

  await poll(
    'muster misses the resource',
    minTimeoutMs,
    async () => (await node.muster(['status'])).stdout.includes('does not exist'),
    500,
  );
  const resource = '<primitive id="backend" class="systemd" type="backend"/>';
  await node.execChecked(['cibadmin', '--create', '--scope', 'resources', '--xml-text', resource]);
  await expectReady(node);
  await expectStartsAfter(node, 'api.service', 'backend.service');
  expect(await countStarts(node, 'api.service')).toBe(2);
  expect(findService(await readReport(node), 'api.service').attempts).toHaveLength(2);
});
