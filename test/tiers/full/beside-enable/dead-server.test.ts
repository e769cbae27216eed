/** A dead file server holds up only the entries that need it. */
import { expect } from 'vitest';
import { executable, type LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  bootAndPark,
  nothingHasStarted,
  parksSoon,
  waitFor,
  withMuster,
  type Check,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { afterCluster } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';
import { entries, serverFiles, serverReturns, serverUnit } from '../support/dead-server.ts';

const optional = 'required: false, timeout: 3s';
const optionalPaths = entries(8, `share#: { path: /mnt/nas/share#, ${optional} }`);
const requiredPath = `${optionalPaths}  data: { path: /mnt/nas/data }\n`;

function bootWith(prerequisites: string, settings = ''): Step[] {
  const file = `version: 1\n${settings}prerequisites:\n${prerequisites}`;
  return [node => node.write('/etc/muster/muster.yaml', file), boot, waitFor('nas.service')];
}

function endsAs(outcome: string): Check {
  return async node => expect(await readReport(node)).toMatchObject({ outcome });
}

/** systemd would wait minutes for such a process whenever muster.service stops or restarts. */
const leavesNoToolInItsUnit: Check = async node => {
  const { stdout } = await node.exec(['ps', '-C', 'stat', '-o', 'unit=']);
  expect(stdout).toMatch(/^(muster-look-\S+\s*)+$/);
};

const statusNamesTheHang = withMuster(node =>
  poll('status names the path', 90_000, async () =>
    (await node.muster(['status'])).stdout.includes('/mnt/nas/data did not answer'),
  ),
);

const property = (node: LabNode, name: string) => node.execChecked(['systemctl', 'show', '-P', name, 'muster']);

/** Waits until the running attempt has checked the mount, and lists the processes that wait for the server. */
async function stuckProcesses(node: LabNode): Promise<string[]> {
  await poll('the running attempt has met the hang', 90_000, async () => {
    const { stdout } = await node.muster(['status']);
    return stdout.includes(`pid ${Number(await property(node, 'MainPID'))})`) && stdout.includes('did not answer');
  });
  return (await node.execChecked(['pgrep', '-x', 'stat|ls'])).trim().split('\n');
}

const nothingPilesUp = withMuster(async node => {
  await poll('the first attempt has ended', 90_000, async () => Number(await property(node, 'NRestarts')) > 0);
  const stuck = await stuckProcesses(node);
  expect(stuck, 'one for the mount, and one for the command').toHaveLength(2);
  await node.systemctl('kill', '--kill-who=main', '--signal=KILL', 'muster');
  expect(await stuckProcesses(node)).toEqual(stuck);
});

compareBesideEnable([
  {
    title: 'a search in /usr/local that hangs',
    lab: { daemons: 'dummy' },
    install: `${executable} install`,
    config: parksSoon,
    files: serverFiles,
    site: { 'nas.service': serverUnit, 'app.service': afterCluster() },
    events: [
      {
        title: 'does not hold up the fallback',
        // The steps of the test search that folder too, so only one name hangs.
        steps: [...bootAndPark, 'ln -s /mnt/nas/tr /usr/local/sbin/tr', breakMuster],
        wanted: 'up',
        fallsBack: true,
        checks: [startInOrder('pacemaker', 'app')],
      },
    ],
  },
  {
    title: 'a dead file server',
    lab: { daemons: 'dummy' },
    files: serverFiles,
    site: { 'nas.service': serverUnit },
    events: [
      {
        title: 'eight optional paths hang',
        steps: bootWith(optionalPaths),
        wanted: 'up',
        checks: [endsAs('degraded')],
      },
      {
        title: '18 optional programs hang',
        steps: bootWith(entries(18, `check#: { command: [/mnt/nas/check#], ${optional} }`)),
        wanted: 'up',
        checks: [endsAs('degraded'), leavesNoToolInItsUnit],
      },
      {
        title: 'the administrator skips a required path that hangs',
        steps: [...bootWith(requiredPath), statusNamesTheHang, nothingHasStarted, withMuster('muster skip data')],
        wanted: 'up',
        checks: [endsAs('degraded')],
      },
      {
        title: 'the administrator starts pacemaker while a required path hangs',
        steps: [...bootWith(requiredPath), statusNamesTheHang, 'systemctl start pacemaker'],
        wanted: 'up',
      },
      {
        title: 'the server returns after several attempts',
        steps: [
          ...bootWith(
            `${entries(8, 'share#: { path: /mnt/nas/share# }')}  list: { command: [ls, /mnt/nas/list], tryTimeout: 2s }\n`,
            'deadline: 10s\n',
          ),
          nothingPilesUp,
          nothingHasStarted,
          serverReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [endsAs('ready')],
      },
    ],
  },
]);
