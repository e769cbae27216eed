/** Finds enabled cluster daemons that `services` leaves out. */
import { clusterDaemons, corosync, pacemaker, pacemakerRemote } from '../../cluster/units.ts';
import { joinNames } from '../../lib/text.ts';
import type { Finding } from '../../messages/findings.ts';
import type { Systemd } from '../../systemd/systemd.ts';
import type { NodeFacts } from '../node-facts.ts';

export async function enabledButUnlisted(listed: readonly string[], systemd: Pick<Systemd, 'unit'>): Promise<string[]> {
  const others = await Promise.all(
    clusterDaemons.filter(unit => !listed.includes(unit)).map(unit => systemd.unit(unit)),
  );
  return others.filter(({ unitFileState }) => unitFileState === 'enabled').map(({ name }) => name);
}

export async function checkUnlistedDaemons(node: NodeFacts): Promise<Finding[]> {
  const unlisted = await enabledButUnlisted(node.services, node);
  if (unlisted.length === 0) return [];

  const names = joinNames(unlisted);
  const [is, it] = unlisted.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const message = `${names} ${is} enabled, but \`services\` leaves ${it} out, so muster neither verifies nor stops ${it}`;
  const disable = `if this node must not run ${it}: systemctl disable ${unlisted.join(' ')}`;
  const add = `add ${it} to \`services\`; a unit that the cluster must wait for belongs under \`prerequisites\``;
  const remedy = mixesRoles([...node.services, ...unlisted])
    ? `a node is either a cluster node or a remote node; ${disable}`
    : `${add}; ${disable}`;
  return [{ code: 'daemon-unlisted', severity: 'error', message, remedy }];
}

function mixesRoles(units: readonly string[]): boolean {
  return units.includes(pacemakerRemote) && (units.includes(corosync) || units.includes(pacemaker));
}
