import type { DaemonStatus, StatusView } from '../../../../src/commands/status/view.ts';
import type { ClusterObstacle } from '../../../../src/lib/messages/findings/findings.ts';
import { goodBoot } from '../../../report/support/runs.ts';
import { reportOf } from '../../../report/support/stream.ts';

/** The boot that the runs of runs.ts are of. */
export const { bootId } = reportOf(goodBoot());

/** A node that muster is installed on, with a file; nothing is known of a run. */
export const unknownNode: StatusView = {
  host: 'alpha',
  bootId,
  report: undefined,
  isUnseen: false,
  sawSystemd: true,
  writtenAtMs: undefined,
  running: undefined,
  bootUnit: { isInstalled: true, isEnabled: true, active: 'inactive', isStarting: false, failure: undefined },
  file: { is: 'valid' },
  daemons: [],
  finished: [],
  optional: [],
  obstacles: [],
  rechecks: [],
  cluster: undefined,
};

/** Returns a daemon that runs and answers, unless `changes` says otherwise. */
export function daemon(name: string, changes: Partial<DaemonStatus> = {}): DaemonStatus {
  return { unit: `${name}.service`, active: 'active', enabled: 'enabled', ready: true, detail: 'works', ...changes };
}

/** Returns a daemon that is not asked, because systemd has it in another state than `active`. */
export function notRunning(name: string, active = 'inactive'): DaemonStatus {
  return daemon(name, { active, ready: undefined, detail: '' });
}

/** A node on which a good run has started three daemons that still work. */
export const workingNode: StatusView = {
  ...unknownNode,
  report: reportOf(goodBoot()),
  daemons: [daemon('corosync'), daemon('pacemaker'), daemon('pcsd')],
};

export const fullDisk: ClusterObstacle = {
  code: 'disk-full',
  severity: 'warning',
  effect: '/var is full',
  blocks: false,
  message: 'pacemaker cannot save',
  remedy: 'free some space',
};

export const stoppedResource: ClusterObstacle = {
  code: 'resource-failed',
  severity: 'warning',
  effect: 'db runs nowhere',
  blocks: false,
  message: 'db failed to start on n1',
  remedy: 'repair it; then: pcs resource cleanup db',
  resources: ['db'],
  command: 'pcs resource cleanup db',
};
