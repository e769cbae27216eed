/** Boots a site twice on one node: with `systemctl enable`, and then with muster. */
import type { LabNode } from '../lab/lab-node.ts';
import { poll } from '../lab/poll.ts';
import { getUsedName, renderConfig, writeUnitFiles } from './files.ts';
import type { Site } from './site.ts';

export interface BootResult {
  /** `begin UNIT` and `end UNIT` for each start, and `provide NAME` for each late prerequisite. */
  readonly trace: readonly string[];
  readonly states: Readonly<Record<string, string>>;
}

const note = (text: string): string => `echo ${text} >>/run/trace`;
const until = (condition: string): string => `until ${condition}; do sleep 0.2; done`;
const hasNoJobs = '[ -z "$(systemctl list-jobs --no-legend | grep -v " muster.service ")" ]';
const hasMusterEnded = '! systemctl is-active muster | grep -q ing && ! systemctl -q is-active muster-fallback';
const program = '/usr/local/sbin/muster';
const timeoutMs = 90_000;
const killGate = until('systemctl kill --kill-who=main --signal=KILL muster-gate');
const killsGate = `[Service]\nExecStartPre=-/bin/sh -c 'mkdir /run/killed && ${killGate}'\n`;

export async function bootEnabled(node: LabNode, site: Site): Promise<BootResult> {
  await writeUnitFiles(node, site);
  await node.boot();
  await node.waitForBoot();
  return runAndRead(node, site, [...stopSteps(site), until(hasNoJobs)]);
}

export async function bootWithMuster(node: LabNode, site: Site): Promise<BootResult> {
  await node.write('/etc/muster/muster.yaml', renderConfig(site));
  const { exitCode, stderr } = await node.installMuster();
  if (exitCode !== 0) throw new Error(`muster is not installed: ${stderr}`);
  const failsOnce = "[Service]\nRestart=no\nExecStartPre=/bin/sh -c '! mkdir /run/tried'\n";
  if (site.flakyDaemon) await node.write(`/etc/systemd/system/${site.flakyDaemon}.d/10-flaky.conf`, failsOnce);
  if (site.parkedWithoutMuster) await node.execChecked(['chmod', '-x', program]);
  if (site.prelude === 'early-kill') await node.write('/etc/systemd/system/muster.service.d/kill.conf', killsGate);
  await (site.prelude === 'crash' ? crash(node) : node.poweroff());
  await node.boot();
  if (site.prelude === 'soft-reboot') {
    await playCourse(node, site);
    await softReboot(node);
  }
  return playCourse(node, site);
}

/** The rejoin guard begins only with the next start of corosync. */
async function crash(node: LabNode): Promise<void> {
  await node.systemctl('start', 'muster-guard');
  await node.crash();
}

/** Before systemd 254, this is an ordinary reboot. */
async function softReboot(node: LabNode): Promise<void> {
  const { invocationId } = await node.unit('basic.target');
  await node.execChecked(['sh', '-c', `chmod +x ${program}; cd /run; rm -rf trace san spool tried typed`]);
  const { stderr } = await node.exec(['systemctl', 'soft-reboot']);
  if (stderr.includes('Unknown')) {
    await node.poweroff();
    await node.boot();
  }
  await poll('it boots again', timeoutMs, async () => {
    const facts = await node.unit('basic.target').catch(() => undefined);
    return facts?.activeState === 'active' && facts.invocationId !== invocationId;
  });
}

function playCourse(node: LabNode, site: Site): Promise<BootResult> {
  const spoolSteps = [
    until(`systemctl -q is-active pacemaker && ${hasNoJobs}`),
    note('provide spool'),
    ': >/run/spool',
  ];
  const steps = [...preludeSteps(site), ...waitSteps(site), ...(site.waitingService ? spoolSteps : []), 'wait'];
  return runAndRead(node, site, [...steps, until(`${hasNoJobs} && ${hasMusterEnded} && ${hasNoJobs}`)]);
}

function preludeSteps({ prelude, wait }: Site): string[] {
  if (prelude !== 'crash') return [];
  const isHeld = until(`systemctl -q is-active multi-user.target && ${hasNoJobs} && ${hasMusterEnded}`);
  if (wait === 'none') return [isHeld, note('provide san'), 'muster release'];
  return [isHeld, 'muster release &', until('journalctl -b -u muster | grep -q "san: not met"')];
}

function stopSteps({ units, stopped, stoppedBy }: Site): string[] {
  if (stopped === undefined) return [];
  return [
    stoppedBy === 'conflict' ? 'systemctl start rival.target' : `systemctl stop '${getUsedName(stopped, units)}'`,
  ];
}

function waitSteps(site: Site): string[] {
  const { wait, endedBy } = site;
  if (wait === 'none') return [until('systemctl -q is-active multi-user.target')];
  const phase = wait === 'parked' ? 'systemctl -q is-active multi-user.target' : 'ls /run/muster/boot-waits.*';
  const takeOver = ['muster up >/run/typed 2>&1 &', until('grep -q ", then" /run/typed')];
  const kill = 'systemctl kill --kill-who=main --signal=KILL muster';
  const endings = {
    san: ': >/run/san',
    skip: until('muster skip san'),
    'muster-up': ': >/run/san',
    'san-and-kill': `: >/run/san; sleep ${(site.seed % 10) / 4}; ${kill}`,
    fallback: `chmod -x ${program}; ${kill}`,
    systemctl: 'systemctl start pacemaker',
    pcs: 'systemctl start corosync && systemctl start pacemaker',
  };
  const nextRun = until('[ "$(journalctl -b -u muster | grep -c ", then")" -gt 1 ]');
  const rest = until(`${hasNoJobs} && ${hasMusterEnded}`);
  const incidents = {
    none: 'true',
    kill: `${kill}; ${nextRun}`,
    'kill-gate': `systemctl kill --signal=KILL muster-gate; ${until('systemctl -q is-active multi-user.target')}`,
    reexec: 'systemctl daemon-reexec',
    restart: `systemctl restart --no-block muster; ${nextRun}`,
    deadline: until('[ "$(systemctl show --value -p NRestarts muster)" != 0 ]'),
    install: 'muster install',
    'kill-fallback': `systemctl kill --signal=KILL muster-fallback; ${until('[ "$(systemctl show --value -p NRestarts muster-fallback)" != 0 ]')}`,
    'try-restart': `systemctl try-restart --no-block corosync pacemaker; systemctl reset-failed; systemctl daemon-reload`,
    stop: `systemctl stop pacemaker; systemctl stop corosync; ${rest}`,
    down: `muster down; ${rest}`,
  };
  const withoutMuster = {
    hold: [until(`systemctl -q is-failed muster-fallback && ${hasNoJobs}`), `chmod +x ${program}`],
    'kill-gate': [until('systemctl -q is-failed muster'), incidents['kill-gate']],
  };
  const waiting = site.parkedWithoutMuster
    ? withoutMuster[site.parkedWithoutMuster]
    : [until(phase), incidents[site.incident]];
  const begin = [...waiting, ...(endedBy === 'muster-up' ? takeOver : [])];
  const end = [note('provide san'), endings[endedBy]];
  if (site.stoppedBy !== 'late-stop') return [...begin, ...stopSteps(site), ...end];
  return [
    ...begin,
    ...end,
    until('systemctl -q is-active pacemaker'),
    `sleep ${(site.seed % 7) / 5}`,
    ...stopSteps(site),
  ];
}

/** A script that hangs leaves units in the wrong state, which says more than its timeout. */
async function runAndRead(node: LabNode, { units, incident }: Site, steps: readonly string[]): Promise<BootResult> {
  const script = ['exec >/dev/null 2>&1', ...steps, note('rest')].join('\n');
  // On a busy machine, `muster install` alone takes more than a minute.
  const limitMs = incident === 'install' ? 3 * timeoutMs : timeoutMs;
  await node.exec(['timeout', `${limitMs / 1000}`, 'sh', '-c', script], { timeout: 2 * limitMs });
  const facts = await node.units('muster.service', ...units.map(({ name }) => name));
  return {
    trace: (await node.exec(['cat', '/run/trace'])).stdout.trim().split('\n'),
    states: Object.fromEntries(facts.map(({ id, activeState }) => [id, activeState])),
  };
}
