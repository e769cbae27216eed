/**
 * With `stack.followPeers`, muster ends the wait for optional prerequisites before peers that have started fence this
 * node.
 */
import { readCib } from '../cluster/cib.ts';
import { clusterNodes, quorumOptions, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { fencesLateNodes, safeDelay } from '../cluster/startup-fencing.ts';
import { pacemaker } from '../cluster/units.ts';
import { nodeByHostname } from '../kinds/peers.ts';
import { ignoreAbort } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { askPeerCorosync, type PeerCorosync } from '../services/peer-corosync.ts';
import { unitsOf, type RunContext } from './context.ts';

/** Linux refuses one datagram a second, and drops the others in silence. */
const pause: Milliseconds = 1500;
/**
 * This time is enough to see a prerequisite that is met already. A running peer takes as long to show, by its silence.
 */
const oneCheck: Milliseconds = 1000;

export class PeerFollower {
  /** True once the optional prerequisites have had all the time that is safe. */
  mustStart = false;
  readonly #context: RunContext;
  #watch: AbortController | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Asks the peers only while an optional prerequisite delays the start. */
  watchIf(isOptionalOpen: boolean): void {
    const { config, ports, finished, wakeup } = this.#context;
    if (!isOptionalOpen) {
      this.#watch?.abort(new Error('no optional prerequisite delays the start'));
      this.#watch = undefined;
      return;
    }
    if (this.#watch || !config.stack.followPeers || !unitsOf(config).includes(pacemaker)) return;

    this.#watch = new AbortController();
    const signal = AbortSignal.any([this.#watch.signal, finished]);
    const giveUp = (isDue: boolean) => {
      this.mustStart ||= isDue;
      wakeup.poke();
    };
    untilPeersMayFence(ports, signal).then(giveUp).catch(ignoreAbort(signal));
  }
}

/**
 * Resolves to true when the start is due. Resolves to false at once if no peer would ever fence this node for being
 * late.
 */
async function untilPeersMayFence(ports: Ports, signal: AbortSignal): Promise<boolean> {
  const { clock, files } = ports;
  const began = clock.now();
  const conf = (await readCorosyncConf(files).catch(() => undefined)) ?? '';
  const cib = await readCib(files).catch(() => undefined);
  if (!fencesLateNodes(quorumOptions(conf), cib)) return false;

  // A peer may have started at any time since muster last knew that none ran. Before that, it may be about to fence.
  let startBy = began + oneCheck;
  for (;;) {
    const askedAt = clock.now();
    const answers = await askPeers(conf, ports, signal);
    if (answers.every(answer => answer === 'not-running')) startBy = askedAt + safeDelay(cib);
    // One peer is enough: it may have waited out dc-deadtime alone, and then fences as soon as another brings the
    // quorum.
    const left = answers.includes('may-run') ? startBy - clock.now() : Infinity;
    await clock.sleep(Math.max(0, Math.min(pause, left)), signal);
    if (left <= pause) return true;
  }
}

async function askPeers(conf: string, ports: Ports, signal: AbortSignal): Promise<PeerCorosync[]> {
  const nodes = clusterNodes(conf);
  // With multicast, corosync 2 needs no list of nodes, so there is nobody to ask.
  if (nodes.length === 0) return ['may-run'];

  const own = await nodeByHostname(nodes, ports);
  const peers = nodes.filter(node => node !== own);
  return Promise.all(peers.map(peer => askPeerCorosync(peer, conf, ports, signal)));
}
