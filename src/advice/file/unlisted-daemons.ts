/** Finds enabled cluster daemons that `services` leaves out. */
import { corosync, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import { shellLine } from '../../lib/text/shell-quote.ts';
import { findEnabledUnlistedDaemons } from '../../start/gate/cluster-enabled.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { checkPassed, inconclusiveWithFinding, type CheckOutcome } from '../next-boot/check-outcome.ts';

/** What runs now does not show which role is meant, because the daemon that starts first makes the other fail. */
export const mixedNodeRolesRemedy =
  'a node is either a cluster node or a remote node; ' +
  `on a cluster node: systemctl disable ${pacemakerRemote}; ` +
  `on a remote node: systemctl disable ${corosync} ${pacemaker}; ` +
  'then list only the daemons of that role in `services`, and run: muster install';

/** The next boot is then in doubt, because the other checks look only at the listed services. */
export async function checkUnlistedDaemons(node: NodeFacts): Promise<CheckOutcome> {
  const unlisted = await findEnabledUnlistedDaemons(node.services, node);
  if (unlisted.length === 0) return checkPassed;

  const names = joinNames(unlisted);
  const [is, pronoun] = unlisted.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const message = `${names} ${is} enabled, but \`services\` leaves ${pronoun} out, so muster neither verifies nor stops ${pronoun}`;
  const disable = `if this node must not run ${pronoun}: systemctl disable ${shellLine(unlisted)}`;
  const add = `add ${pronoun} to \`services\`; a unit that the cluster must wait for belongs under \`prerequisites\``;
  const remedy = mixesClusterAndRemoteDaemons([...node.services, ...unlisted])
    ? mixedNodeRolesRemedy
    : `${add}; ${disable}`;
  return inconclusiveWithFinding({ code: 'daemon-unlisted', severity: 'error', message, remedy });
}

export function mixesClusterAndRemoteDaemons(units: readonly string[]): boolean {
  return units.includes(pacemakerRemote) && (units.includes(corosync) || units.includes(pacemaker));
}
