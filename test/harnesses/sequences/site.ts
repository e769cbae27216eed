/** A node that plays one sequence in each boot. Its units note their starts in the trace of play.sh. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { addUnit, deploy, dropIn } from '../../tiers/lab/support/site.ts';
import type { LabNode } from '../lab/lab-node.ts';
import type { Moment, Sequence } from './sequence.ts';

const script = '/opt/play.sh';
const noteStart = 'echo "ran|%N" >>/run/trace';
const staysUp = `ExecStart=/bin/sh -c '${noteStart}; exec sleep infinity'`;
const runsOnce = `Type=oneshot\nExecStart=/bin/sh -c '${noteStart}'`;

/** The lines of [Unit] and [Service]. app fails without the cluster, and web fails at each stop, as Java does. */
const siteUnits = {
  app: [
    'After=pacemaker.service',
    `Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c '${noteStart}; test -e /run/pacemaker-runs'`,
  ],
  db: ['', staysUp],
  shop: ['Requires=db.service\nAfter=db.service pacemaker.service', staysUp],
  // A sleep that the shell is just forking misses SIGTERM, and would block the stop.
  web: [
    'After=multi-user.target',
    `KillMode=mixed\nExecStart=/bin/sh -c 'trap "exit 143" TERM; sleep infinity & wait'`,
  ],
  needer: ['Requires=pacemaker.service\nAfter=pacemaker.service', staysUp],
  route: ['Before=corosync.service', runsOnce],
  import: ['After=pacemaker.service', runsOnce],
} as const;

/** The lines of [Unit] of the services that only the file names. Each takes a moment to start. */
const listedUnits = {
  early: '',
  lock: 'Requires=corosync.service\nAfter=corosync.service\nBefore=pacemaker.service',
  later: 'After=pacemaker.service',
  last: 'Requires=pacemaker.service\nAfter=pacemaker.service',
};
const withServices =
  'services: [early, corosync, { unit: lock, required: false }, pacemaker, later, last]\nstack: { attempts: 2 }';

/** The lines of [Unit] of the units that can stop pacemaker. With the order, such a command returns only after that stop. */
const stoppers = {
  maintenance: 'Conflicts=pacemaker.service\nAfter=pacemaker.service',
  backup: 'After=pacemaker.service',
  store: 'Before=pacemaker.service',
};

/** muster records the wait after 3s, so with 4s it parks a second later. */
const bootWaits: Record<Moment, string> = {
  'boot-waits': '1h',
  'before-parking': '4s',
  'during-parking': '4s',
  'after-parking': '1s',
};

function configFor(moment: Moment, hasServices = false): string {
  const services = hasServices ? withServices : 'services: [corosync, pacemaker]';
  return `version: 1\nbootWait: ${bootWaits[moment]}\n${services}\nprerequisites:\n  san: { path: /run/san }\n`;
}

export async function installSite(node: LabNode): Promise<void> {
  await deploy(node, { config: configFor('boot-waits') });
  await node.write(script, await readFile(join(import.meta.dirname, 'play.sh'), 'utf8'), 0o755);
  for (const [name, [unit, service]] of Object.entries(siteUnits)) {
    const text = `[Unit]\n${unit}\n[Service]\n${service}\n[Install]\nWantedBy=multi-user.target\n`;
    await addUnit(node, `${name}.service`, text);
  }
  for (const [name, unit] of Object.entries(listedUnits)) {
    const service = 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 0.7';
    await node.write(`/etc/systemd/system/${name}.service`, `[Unit]\n${unit}\n[Service]\n${service}\n`);
  }
  for (const [name, unit] of Object.entries(stoppers)) {
    const service = 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true';
    await node.write(`/etc/systemd/system/${name}.service`, `[Unit]\n${unit}\n[Service]\n${service}\n`);
  }

  const notesStart = `[Service]\nPrivateTmp=no\nExecStartPre=/bin/sh -c '${noteStart}'\n`;
  await dropIn(node, 'corosync.service', `[Unit]\nRequires=route.service\n${notesStart}`);
  const dependencies = '[Unit]\nConflicts=backup.service\nRequires=store.service\n';
  // app looks for this folder, because a question to systemd would fail during a re-exec.
  await dropIn(node, 'pacemaker.service', `${dependencies}${notesStart}RuntimeDirectory=pacemaker-runs\n`);
  if (process.env['MUSTER_DEBUG'] === '1')
    await dropIn(node, 'muster.service', '[Service]\nEnvironment=MUSTER_DEBUG=1\n');
}

/** Boots the node as if for the first time, and returns the trace. The node stays on, so that its journal can be read. */
export async function play(
  node: LabNode,
  { moment, hasServices, commands, stopper, steps }: Sequence,
): Promise<string> {
  if (await node.isRunning()) await node.crash();
  const machineId = (await node.read('/etc/machine-id')).trim();
  for (const folder of ['/var/lib/muster', `/var/log/journal/${machineId}`])
    await rm(await node.path(folder), { recursive: true, force: true });
  await node.write('/etc/muster/muster.yaml', configFor(moment, hasServices));
  await node.boot();
  const words = steps.flatMap(({ action, pauseMs }) => [action, String(pauseMs / 1000)]);
  return await node.execChecked([script, moment, commands, stopper, ...words], { timeout: 600_000 });
}
