/** Warns of a prerequisite that is bound to a daemon, because systemd stops it when the daemon's job is parked. */
import { clusterDaemons } from '../../cluster/units.ts';
import { awaitedUnits } from '../../config/prerequisite-units.ts';
import { boundPrerequisites } from '../../gate/needed-units.ts';
import { shellQuote } from '../../lib/shell.ts';
import type { Finding } from '../../messages/findings.ts';
import { collect } from '../../lib/flat-map-async.ts';
import type { NodeFacts } from '../node-facts.ts';

export function checkBoundServices(node: NodeFacts): Promise<Finding[]> {
  const awaited = awaitedUnits(node.config, { beforeCorosync: true });
  const daemons = node.services.filter(unit => clusterDaemons.includes(unit));
  return collect(daemons, async daemon =>
    boundPrerequisites(await node.unit(daemon), awaited).map((unit): Finding => {
      const message = `${unit} has BindsTo=${daemon}, so it cannot run while the cluster is down. A boot waits beyond bootWait for it, but after a hold or a stop nothing that it serves can be met`;
      const remedy = `replace its BindsTo= with PartOf=: systemctl edit --full ${shellQuote(unit)}`;
      return { code: 'circular', severity: 'warning', message, remedy };
    }),
  );
}
