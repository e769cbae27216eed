import { expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { addUnit, awaitBootRun, clusterWasNeverStarted, readFindings, readReport } from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

/** Answers as the metadata services of Azure and AWS do. */
const server = `require('node:http').createServer(({ url, method, headers }, answer) => {
  const isAws = method === 'PUT' && headers['x-aws-ec2-metadata-token-ttl-seconds'] === '60' && headers['content-length'] === '0';
  answer.writeHead((url === '/aws' ? isAws : headers.metadata === 'true') ? 200 : 400).end();
}).listen(8080, '127.0.0.1');`;

let node: LabNode;
useNode(made => (node = made), {
  atBoot: true,
  config: `version: 1
prerequisites:
  maps: { device: "/dev/disk/by-id/dm-uuid-mpath-*", count: 60 }
  room: { space: /srv/small, free: 50% }
  azure: { http: "http://127.0.0.1:8080/azure", headers: { Metadata: true, Api-Key: hunter22 } }
  aws: { http: "http://127.0.0.1:8080/aws", method: PUT, headers: { X-aws-ec2-metadata-token-ttl-seconds: 60 } }
  star: { path: "/run/lock/backup.*", absent: true }
`,
  prepare: async made => {
    await made.write('/opt/server.cjs', server);
    await addUnit(made, 'server.service', '[Service]\nExecStart=/opt/muster-src/bin/node /opt/server.cjs\n');
  },
});

const sh = (script: string) => node.execChecked(['sh', '-ec', script]);
const says = (words: string) =>
  poll(words, 60_000, async () => (await node.muster(['status', '--format', 'json'])).stdout.includes(words), 200);

it('a boot waits for the 60th device, for free space, and for servers that want a header', async () => {
  const addMaps = (numbers: string) =>
    sh(
      `mkdir -p /dev/disk/by-id; for n in ${numbers}; do mknod /dev/dm-$n b 240 $n; ln -s ../../dm-$n /dev/disk/by-id/dm-uuid-mpath-$n; done`,
    );
  await says('0 found, 60 needed');
  await sh('mkdir /srv/small; mount -t tmpfs -o size=4M tmpfs /srv/small; head -c 3M /dev/zero >/srv/small/big');
  await addMaps('$(seq 59)');
  await says('59 found, 60 needed');
  await says('/srv/small has 1MiB of 4MiB free, 50% needed');
  await sh('rm /srv/small/big');
  await says('has at least 50% free');
  expect(await clusterWasNeverStarted(node)).toBe(true);
  await addMaps('60');
  await awaitBootRun(node);
  const report = await readReport(node);
  expect(report.outcome).toBe('ready');
  expect(JSON.stringify(report) + (await node.journal())).not.toContain('hunter22');
});

it('a * without a meaning is a warning at boot, and an error in plan and check', async () => {
  const star = (severity: string): unknown => expect.objectContaining({ code: 'not-a-pattern', severity });
  expect((await readReport(node)).findings).toContainEqual(star('warning'));
  expect(await readFindings(node)).toContainEqual(star('error'));
  expect((await node.muster(['check'])).exitCode).toBe(1);
  expect((await node.muster(['check', 'maps'])).exitCode).toBe(0);
});

it('after a typing error in the file, the check still knows which services count', async () => {
  await node.write('/etc/muster/muster.yaml', 'version: 1\nservices: [corosync, pacemaker]\n');
  await sh('muster up; systemctl stop pcsd; echo "deadlin: 1s" >>/etc/muster/muster.yaml');
  expect((await node.muster(['status', '--check'])).stdout).toMatch(/^MUSTER WARNING - READY.*the file has 1 problem/);
});
