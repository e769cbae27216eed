import { setTimeout as sleep } from 'node:timers/promises';
import type { Bench } from '../bench.ts';
import { Lab } from '../../harnesses/lab/lab.ts';
import { installMuster, runOn } from '../support/cluster-node.ts';
import { costDuring, findChildPid } from '../support/process-cost.ts';
import { program } from '../support/programs.ts';

/** One of each kind that has events. None is met, and nothing happens. */
const config = `version: 1
implicit: false
deadline: 1h
prerequisites:
  unit: { unit: never.service }
  mount: { mount: /srv/never }
  device: { device: /dev/never }
  path: { path: /srv/never/file }
  link: { link: never0 }
  address: { address: 10.99.0.1 }
  route: { route: 10.98.0.0/16 }
  bus: { dbus: org.example.Never }
`;

export const waiting: Bench = {
  name: 'waiting',
  title: 'waiting for events only',
  async run(scale) {
    await using lab = await Lab.create();
    const node = lab.node('n1');
    await installMuster(node, false, config);
    await node.write('/etc/systemd/system/never.service', '[Service]\nExecStart=/bin/true\n');
    await node.boot();
    await node.waitForBoot();
    const run = await runOn(node, ...program.onNode, 'up', '-v');
    await run.told('prerequisite-observed', '"name":"bus"');
    // Until what it looks at once more after its start is over.
    await sleep(10_000);
    const seconds = scale.quick ? 15 : 60;
    const { cpu, wakeUps } = await costDuring(await findChildPid(run.pid), () => sleep(seconds * 1_000));
    await run.end('SIGKILL');
    return {
      series: [],
      checks: [
        { what: `wake-ups in ${seconds} s: timers that fired`, value: wakeUps, unit: 'count', atMost: 0 },
        { what: 'CPU in a minute', value: (cpu * 60) / seconds, unit: 'ms', atMost: 5 },
        {
          what: 'the fallback after the boot: CPU in a minute',
          value: await fallbackCpu(seconds),
          unit: 'ms',
          atMost: 60,
        },
      ],
    };
  },
};

/** Returns the milliseconds of CPU that muster-fallback.service uses in a minute, once the jobs are parked. */
async function fallbackCpu(seconds: number): Promise<number> {
  await using lab = await Lab.create({ daemons: 'dummy' });
  const node = lab.node('n1');
  await installMuster(node, true, 'version: 1\nbootWait: 3s\nprerequisites: { path: { path: /srv/never } }\n');
  await node.boot();
  await node.waitForBoot();
  // It looks more often during the first 20 s of an attempt.
  await sleep(25_000);

  const used = async (): Promise<number> =>
    Number(await node.systemctl('show', '--value', '--property=CPUUsageNSec', 'muster-fallback.service')) / 1e6;
  const before = await used();
  await sleep(seconds * 1_000);
  return (((await used()) - before) * 60) / seconds;
}
