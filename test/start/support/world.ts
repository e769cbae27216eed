/** A virtual node with its daemons, and what a schedule does to it. */
import {
  virtualClusterTargets,
  virtualDaemonUnits,
  type VirtualDaemonName,
} from '../../../src/commands/rehearse/virtual-node.ts';
import type { AdminRequestQueue } from '../../../src/start/context/admin-requests.ts';
import type { RunStopController } from '../../../src/start/context/stop-controller.ts';
import type { RunStopCause } from '../../../src/start/events/run-event.ts';
import type { CommandResult, Ports } from '../../../src/system/ports.ts';
import { answerForCluster, healthy, type Cluster } from '../../harnesses/simulation/cluster.ts';
import { createVirtualHost, type VirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd, type VirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import type { Need } from './needs.ts';

export interface WorldOptions {
  readonly needs: Readonly<Record<string, Need>>;
  readonly daemons: Partial<Record<VirtualDaemonName, Partial<VirtualUnit>>>;
  readonly units: readonly VirtualUnit[];
  readonly cluster: Partial<Cluster>;
  /** The kernel command line. */
  readonly cmdline: string;
  /** The value of every random number. */
  readonly random?: number;
}

export interface World {
  readonly host: VirtualHost;
  readonly systemd: VirtualSystemd;
  readonly ports: Ports;
  readonly cluster: Cluster;
  /** As systemd has it now, of the daemons. */
  isActive(daemon: VirtualDaemonName): boolean;
  signal(cause: RunStopCause): void;
  /** The run sets this when it begins. */
  stop: RunStopController | undefined;
  /** What every log holds. */
  journal: string;
  /** A diagnosis gets no answer from any tool. */
  toolsHang: boolean;
  /** The run sets this when it begins. */
  adminRequests: AdminRequestQueue | undefined;
  /** Answers attrd_updater and crm_attribute. */
  takesAttributes: Ports['commands']['run'] | undefined;
}

export function createWorld(options: WorldOptions): World {
  const { needs, daemons: changed, units, cluster: said, cmdline, random = 0.5 } = options;
  const host = createVirtualHost({ random: () => random });
  const { clock } = host;
  const own = Object.entries(virtualDaemonUnits).map(([name, unit]) => ({
    ...unit,
    ...changed[name as VirtualDaemonName],
  }));
  const needed = Object.entries(needs).flatMap(([name, { unit }]) => (unit ? [unit(name)] : []));
  const others = virtualClusterTargets.filter(({ name }) => !units.some(unit => unit.name === name));
  const systemd = createVirtualSystemd(clock, [...own, ...others, ...needed, ...units]);
  host.files.put('/needs/.folder');
  host.files.put('/proc/cmdline', { text: cmdline });
  host.files.remove('/run/systemd/container');
  host.files.remove('/etc/corosync/corosync.conf');

  const active = new Set<string>();
  for (const { name } of own) {
    systemd.watch(
      name,
      ({ activeState }) => (activeState === 'active' ? active.add(name) : active.delete(name)),
      new AbortController().signal,
    );
  }
  const cluster: Cluster = { ...healthy, ...said };
  answerForCluster(host, systemd, cluster);

  const world: World = {
    host,
    systemd,
    cluster,
    isActive: daemon => active.has(`${daemon}.service`),
    ports: {
      ...host,
      systemd,
      commands: {
        ...host.commands,
        run: (argv, options) => {
          const [program = ''] = argv;
          if (world.takesAttributes && ['attrd_updater', 'crm_attribute'].includes(program))
            return world.takesAttributes(argv, options);
          if (world.toolsHang && diagnosisTools.includes(program)) return host.commands.run(hanging, options);
          if (argv[1] === '--format=%s') return log('0');
          return ['journalctl', 'dd'].includes(program) ? log(world.journal) : host.commands.run(argv, options);
        },
      },
    },
    signal: cause => world.stop?.request(cause),
    stop: undefined,
    journal: 'a line of its log',
    toolsHang: false,
    adminRequests: undefined,
    takesAttributes: undefined,
  };
  host.commands.answer(['dpkg-query', '--status', 'pacemaker'], { stdout: 'Status: install ok installed\n' });
  host.commands.answer(hanging, { takes: Infinity });
  return world;
}

/** What only a diagnosis runs. */
const diagnosisTools = ['ip', 'df'];
const hanging = ['hangs'];

function log(text: string): Promise<CommandResult> {
  return Promise.resolve({
    exitCode: 0,
    signal: undefined,
    timedOut: false,
    spawnError: undefined,
    stdout: `${text}\n`,
    stderr: '',
  });
}
