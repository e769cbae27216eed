/** Lets Pacemaker's own scheduler say how the cluster would end up, on a copy of the CIB. The cluster notices nothing. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { crmMonCommand, parseCrmMonOutput, type CommandRunnerPorts, type CrmMonStatus } from './crm-mon.ts';

interface Simulation {
  /** The XML of the CIB. */
  readonly cib: string;
  /** The node that shuts down. Without one, the cluster only finishes what it is doing. */
  readonly leaving?: string;
  readonly losesQuorum?: boolean;
  /** How often the scheduler runs. Resources on remote nodes and in bundles may need several transitions. */
  readonly transitions: number;
  readonly timeout: Milliseconds;
}

/**
 * The copy may hold passwords. It lies in memory and loses its name before it is filled, so even a kill leaves nothing.
 * A real stop sets the attribute `shutdown` too. `--node-down` would overlook `shutdown-lock` and remote nodes.
 */
const script = `
copy=$(mktemp -p /dev/shm); exec 3<>"$copy"; rm "$copy"; cat >&3
export CIB_file=/dev/fd/3
node=$1 transitions=$2; shift 2
[ -z "$node" ] || crm_attribute --node "$node" --lifetime reboot --name shutdown --update "$(date +%s)"
for _ in $(seq "$transitions"); do crm_simulate --xml-file "$CIB_file" --in-place --quiet "$@" >/dev/null; done
exec ${crmMonCommand.join(' ')}`;

export function buildCrmSimulateCommand({
  leaving = '',
  losesQuorum,
  transitions,
}: Omit<Simulation, 'cib' | 'timeout'>): string[] {
  return ['sh', '-ec', script, 'sh', leaving, String(transitions), ...(losesQuorum ? ['--quorum=false'] : [])];
}

/** Returns what crm_mon would show afterwards, or why that is unknown. Rejects only on abort. */
export async function simulateClusterTransitions(
  simulation: Simulation,
  { commands }: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<CrmMonStatus | { readonly reason: string }> {
  const { cib: input, timeout } = simulation;
  const result = await commands.run(buildCrmSimulateCommand(simulation), {
    input,
    timeout,
    signal,
    maxOutput: 64 * 1024 * 1024,
  });
  if (result.timedOut) return { reason: `crm_simulate did not answer within ${formatDuration(timeout)}` };
  if (result.exitCode === 0) return parseCrmMonOutput(result);
  const message = result.spawnError ?? result.stderr.trim().split('\n').at(-1);
  return { reason: `crm_simulate has failed${message ? `: ${message}` : ''}` };
}
