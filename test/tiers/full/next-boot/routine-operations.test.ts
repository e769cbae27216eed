/** The daily work on a healthy cluster raises no alarm, and casts no doubt on the next boot. */
import { beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../../harnesses/lab/lab.ts';
import { sh } from '../../lab/support/cluster/resource-site.ts';
import { isGreen, readForecast, record } from '../support/web-cluster/answers.ts';
import { awaitHealthy, awaitSettled, reboot, serves, webCluster } from '../support/web-cluster/cluster.ts';

let lab: Lab;

beforeAll(async () => {
  lab = await webCluster();
  return () => lab.down();
}, 900_000);

async function onBothNodes(script: string): Promise<void> {
  for (const node of lab.nodes) await sh(node, script);
}

/** Runs a command on n1, and waits until the cluster shows its effect. */
async function administer(script: string, ...effects: readonly RegExp[]): Promise<void> {
  await sh(lab.node('n1'), script);
  await awaitSettled(lab.node('n1'), ...effects);
}

async function expectGreen(name: string): Promise<void> {
  for (const node of lab.nodes) {
    const forecast = await readForecast(node);
    await record('routine-operations', { name, node: node.name, ...forecast });
    expect.soft(isGreen(forecast), `${node.name}: ${JSON.stringify(forecast)}`).toBe(true);
  }
}

const operations: Readonly<Record<string, () => Promise<void>>> = {
  'a rotation of the logs': () => onBothNodes('logrotate --force /etc/logrotate.conf; journalctl --rotate'),
  'maintenance mode and its end': async () => {
    await administer('crm_attribute --name maintenance-mode --update true', /management is DISABLED/);
    await administer('crm_attribute --name maintenance-mode --update false');
  },
  'standby and back': async () => {
    await administer('crm_standby --node n1 --update on', /nginx\):\s+Started n2/);
    await administer('crm_standby --node n1 --delete');
  },
  'a move and its clear': async () => {
    await administer('crm_resource --move -r shop --node n1', /nginx\):\s+Started n1/);
    await administer('crm_resource --clear -r shop');
  },
  'a refresh': () => administer('crm_resource --refresh'),
  // The failure is reported by hand, because the next monitor may be two minutes away.
  'a recovered failure that nobody has cleaned up': () =>
    administer('systemctl kill --signal=KILL nginx; crm_resource --fail -r web --node n1', /fail-count=/),
  'a changed parameter': () => administer('crm_resource -r disk --set-parameter options --parameter-value noatime'),
  'a daemon-reload': () => onBothNodes('systemctl daemon-reload'),
  'a reboot of the passive node': () => reboot(lab.node('n2')),
  'a reboot of the active node': () => reboot(lab.node('n1')),
};

test('both nodes are green after the setup', () => expectGreen('the setup'));

test.each(Object.entries(operations))('both nodes are green after %s', async (name, operate) => {
  await operate();
  await awaitHealthy(lab);
  expect(await Promise.all(lab.nodes.map(serves))).toContain(true);
  await expectGreen(name);
});

test('both nodes are green while every CPU is busy', async () => {
  await onBothNodes('for cpu in $(seq "$(nproc)"); do systemd-run --unit="burner-$cpu" sha256sum /dev/zero; done');
  await expectGreen('CPU burners');
  await onBothNodes('systemctl stop "burner-*"');
});
