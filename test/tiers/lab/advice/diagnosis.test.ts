import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import { isFull, suites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { breaks } from '../support/findings/breaks.ts';
import { story } from '../support/journal.ts';
import { deploy, dropIn, findService, killCluster, upByHand } from '../support/site.ts';

/** corosync fails by itself here, and not already in muster's own look at its file. */
const config = `version: 1
implicit: false
services:
  - { unit: corosync, attempts: 1, readyTimeout: 6s }
  - { unit: pacemaker, attempts: 1, readyTimeout: 6s }
  - { unit: pcsd, attempts: 1 }
`;

interface Fault {
  readonly code: keyof typeof breaks;
  /** The prerequisites file; `config` unless it is here. */
  readonly file?: string;
  readonly advises: RegExp;
  /** In the quick set too. The others are recognised there from what real nodes have said: test/advice/causes/fixtures. */
  readonly quick?: true;
}

const faults: readonly Fault[] = [
  { code: 'authkey-missing', advises: /^copy \/etc\/corosync\/authkey .*; then: muster up$/, quick: true },
  { code: 'corosync-config-missing', advises: /^copy \/etc\/corosync\/corosync\.conf/ },
  { code: 'corosync-config-invalid', advises: /corosync -t/ },
  { code: 'ring-address-missing', advises: /ip -brief address/ },
  { code: 'disk-full', advises: /df -h \/var\/lib\/corosync/, quick: true },
  { code: 'shared-memory-full', advises: /df -h \/dev\/shm/ },
  { code: 'program-missing', advises: /systemctl cat/ },
  { code: 'corosync-port-taken', advises: /ss -lunp/ },
  {
    code: 'memory-not-locked',
    // What else fails after that is not laid to it.
    file: config.replace(
      'unit: corosync, attempts: 1, readyTimeout: 6s',
      'unit: corosync, attempts: 1, readyTimeout: 20s, ready: { path: /nowhere }',
    ),
    advises: /vmstat/,
  },
  { code: 'cib-permissions', advises: /chown -R hacluster/, quick: true },
  { code: 'cib-corrupt', advises: /mv \/var\/lib\/pacemaker\/cib\/cib\*/ },
  { code: 'cib-schema-unknown', advises: /crm_verify/ },
  { code: 'pcsd-environment-missing', advises: /^corosync and pacemaker work; .*touch/ },
];

const save = 'mkdir /save && cp -a /etc/corosync /var/lib/pacemaker /etc/default/pcsd /save/';
const restore = [
  'systemctl stop -q taker pause; systemctl stop pcsd pcsd-ruby',
  killCluster,
  'pkill -KILL pacemaker; pkill -KILL -x corosync',
  'umount -q /var/lib/corosync; mount -o remount,size=50% /dev/shm; rm -rf /dev/shm/qb-* /var/lib/corosync/*',
  'rm -rf /etc/corosync /var/lib/pacemaker; cp -a /save/corosync /etc/; cp -a /save/pacemaker /var/lib/',
  'cp -a /save/pcsd /etc/default/; mv /usr/sbin/corosync.away /usr/sbin/corosync',
  'systemctl reset-failed; systemctl is-active corosync pacemaker | grep -vx inactive || true',
].join('\n');

describe.each(suites)('what keeps the stack of a %s node from coming up', suite => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ suite, daemons: 'dummy-pcsd' });
    node = lab.node('n1');
    await deploy(node, { config, atBoot: false });
    await dropIn(node, 'pcsd.service', '[Service]\nTimeoutStartSec=15s\nTimeoutStopSec=2s\n');
    // A stop right after its start may last the 90 s that it has.
    await dropIn(node, 'pcsd-ruby.service', '[Service]\nTimeoutStopSec=2s\n');
    await node.boot();
    await node.waitForBoot();
    await node.execChecked(['sh', '-c', save]);
  });

  afterEach(async () => {
    const left = await node.execChecked(['sh', '-c', restore], { timeout: 60_000 });
    expect(left, 'what the next test would find').toBe('');
  });

  afterAll(() => lab.down());

  it.each(faults.filter(({ quick }) => isFull || quick))(
    '$code is recognised, and the report begins with what to do',
    async ({ code, file, advises }) => {
      await node.execChecked(['sh', '-c', breaks[code]]);
      const { report, exitCode, progress } = await upByHand(node, file ?? config);
      const details = `${progress}\n${JSON.stringify(report.diagnosis, null, 1)}\n${await story(node)}`;
      expect(exitCode, details).toBe(1);
      expect(report.diagnosis?.cause?.code, details).toBe(code);
      expect(report.advice, details).toMatch(advises);
      const { stdout } = await node.muster(['report']);
      expect(stdout.slice(0, stdout.indexOf('  started:'))).toMatch(/^ {2}to do: /m);
      expect(stdout).toContain('\nDiagnosis\n');
    },
  );

  it.runIf(isFull)('a corosync without a quorum provider fails without waiting for the timeout', async () => {
    await node.execChecked(['sh', '-c', breaks['quorum-provider-missing']]);
    const { report, progress } = await upByHand(node, 'version: 1\n');
    const details = `${progress}\n${await story(node)}`;
    expect(report.findings.map(({ code }) => code)).toContain('quorum-provider');
    expect(report.diagnosis?.cause?.code, details).toBe('quorum-provider-missing');
    expect(report.advice).toMatch(/corosync_votequorum.*; then: systemctl stop pacemaker corosync && muster up$/);
    const corosync = findService(report, 'corosync.service');
    expect(corosync.detail, details).toMatch(/^it cannot become ready: corosync runs without votequorum/);
    const failed = report.events.find(event => event.type === 'service-failed' && event.unit === 'corosync.service');
    expect((failed?.at ?? Infinity) - (corosync.activeMs ?? 0), details).toBeLessThan(10_000);
    expect(findService(report, 'pacemaker.service')).toMatchObject({ state: 'active' });
  });

  it('a corosync that hangs (SIGSTOP): its tools are given up, and the run ends', async () => {
    await node.execChecked(['sh', '-c', breaks['corosync-hangs']]);
    const { report, progress } = await upByHand(node, config);
    expect(report.diagnosis?.cause?.code, `${progress}\n${await story(node)}`).toBe('corosync-hangs');
    expect(outputOf(report, 'corosync-quorumtool')).toMatchObject({ exitCode: null, problem: 'no answer within 3s' });
    // pcsd is verified meanwhile, and on a busy machine takes longer than all the rest.
    const diagnosed = report.events.findIndex(({ type }) => type === 'diagnosis');
    expect((report.events[diagnosed]?.at ?? Infinity) - (report.events[diagnosed - 1]?.at ?? 0)).toBeLessThan(6000);
  });
});

function outputOf(report: Report, tool: string) {
  return report.diagnosis?.outputs.find(({ command }) => command.startsWith(tool));
}
