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

/**
 * The pause between two UDP probes of a peer's corosync port. Linux sends only one "port unreachable" a second, and
 * silence would look like a running corosync.
 */
const pause: Milliseconds = 1500;
/**
 * muster waits at least this long for optional prerequisites, even if peers already run. That is enough for one check
 * of a prerequisite, and for one UDP probe of a peer's corosync.
 */
const oneCheck: Milliseconds = 1000;

export class PeerFollower {
  /**
   * True once muster must stop waiting for optional prerequisites, because running peers might otherwise fence this
   * node.
   */
  mustStart = false;
  readonly #context: RunContext;
  #watch: AbortController | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Probes whether corosync runs on the other nodes, but only while an optional prerequisite delays the start. */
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
 * Resolves to true when this node must start to avoid being fenced. Resolves to false at once if the cluster never
 * fences a node for being late.
 */
async function untilPeersMayFence(ports: Ports, signal: AbortSignal): Promise<boolean> {
  const { clock, files } = ports;
  const began = clock.now();
  const conf = (await readCorosyncConf(files).catch(() => undefined)) ?? '';
  const cib = await readCib(files).catch(() => undefined);
  if (!fencesLateNodes(quorumOptions(conf), cib)) return false;

  // To avoid fencing, this node must start within `safeDelay` of when muster last saw corosync down on all peers. Until
  // muster has seen that once, it assumes that a peer may fence this node at any moment.
  let startBy = began + oneCheck;
  for (;;) {
    const askedAt = clock.now();
    const answers = await askPeers(conf, ports, signal);
    if (answers.every(answer => answer === 'not-running')) startBy = askedAt + safeDelay(cib);
    // One running peer is a danger. It may have waited out pacemaker's dc-deadtime alone, and then fences absent nodes
    // as soon as it gets quorum.
    const left = answers.includes('may-run') ? startBy - clock.now() : Infinity;
    await clock.sleep(Math.max(0, Math.min(pause, left)), signal);
    if (left <= pause) return true;
  }
}

async function askPeers(conf: string, ports: Ports, signal: AbortSignal): Promise<PeerCorosync[]> {
  const nodes = clusterNodes(conf);
  // With multicast, corosync.conf of corosync 2 may list no nodes. muster cannot probe any peer then, so it assumes
  // that one runs.
  if (nodes.length === 0) return ['may-run'];

  const own = await nodeByHostname(nodes, ports);
  const peers = nodes.filter(node => node !== own);
  return Promise.all(peers.map(peer => askPeerCorosync(peer, conf, ports, signal)));
}
