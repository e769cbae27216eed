/** Warns of a prerequisite that is bound to a daemon, because systemd stops it when the daemon's job is parked. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { listAwaitedUnits } from '../../config/prerequisite-units.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { findPrerequisitesBoundToDaemon } from '../../start/gate/parking/stop-when-unneeded.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

export function checkPrerequisitesBoundToDaemons(node: NodeFacts): Promise<Finding[]> {
  const awaited = listAwaitedUnits(node.config, { beforeCorosync: true });
  const daemons = node.services.filter(unit => clusterDaemonUnits.includes(unit));
  return flatMapAsync(daemons, async daemon =>
    findPrerequisitesBoundToDaemon(await node.unit(daemon), awaited).map((unit): Finding => {
      const message = `${unit} has BindsTo=${daemon}, so it cannot run while the cluster is down. A boot waits beyond bootWait for it, but after a hold or a stop nothing that it serves can be met`;
      const remedy = `replace its BindsTo= with PartOf=: systemctl edit --full ${shellQuote(unit)}`;
      return { code: 'circular', severity: 'warning', message, remedy };
    }),
  );
}
