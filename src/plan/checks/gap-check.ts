import { shortList } from '../../lib/short-list.ts';
import type { Finding } from '../finding.ts';
import type { Sight } from '../sight.ts';
import { isSleep } from './sleep-check.ts';

/** Between corosync and pacemaker a node votes but cannot act, so nothing may delay pacemaker there. */
export async function checkGap(sight: Sight): Promise<Finding[]> {
  const services = sight.config.services.map(({ unit }) => unit);
  const [corosync, pacemaker] = [services.indexOf('corosync.service'), services.indexOf('pacemaker.service')];
  if (corosync < 0 || pacemaker < 0) return [];
  const between = services.slice(corosync + 1, pacemaker).filter(unit => unit !== 'corosync-qdevice.service');
  const programs = (await sight.settings('pacemaker.service'))?.mustSucceed ?? [];
  // A sleep has a finding of its own.
  return [...servicesBetween(between), ...programs.filter(argv => !isSleep(argv)).map(programBetween)];
}

/** The arguments are left out, because they may hold a password. */
function programBetween([program = '']: readonly string[]): Finding {
  return {
    code: 'gap',
    severity: 'warning',
    message: `pacemaker.service first runs ${program} (ExecStartPre=), while corosync already votes. If the program fails, pacemaker does not start`,
    remedy:
      'replace the line with a `command` prerequisite, or write `ExecStartPre=-` if it may fail; to find the line: systemctl cat pacemaker.service',
  };
}

function servicesBetween(between: readonly string[]): Finding[] {
  if (between.length === 0) return [];
  return [
    {
      code: 'gap',
      severity: 'warning',
      message: `muster starts ${shortList(between)} between corosync and pacemaker. Until pacemaker runs, this node votes but cannot manage resources, and may be fenced`,
      remedy: `move ${shortList(between)} after pacemaker in services:, or make it a prerequisite`,
    },
  ];
}
