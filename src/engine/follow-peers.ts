/** `stack.followPeers`: ends the wait for optional prerequisites before peers that have started fence this node. */
import { readCib } from '../cluster/cib.ts';
import { clusterNodes, quorumOptions, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { fencesLateNodes, safeDelay } from '../cluster/startup-fencing.ts';
import { pacemaker } from '../cluster/units.ts';
import { nodeByHostname } from '../kinds/peers.ts';
import { ignoreAbort } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { askPeerCorosync } from '../services/peer-corosync.ts';
import { unitsOf, type RunContext } from './context.ts';

/** Linux refuses one datagram a second, and drops the others in silence. */
const pause: Milliseconds = 1500;

export class PeerFollower {
  /** True once the optional prerequisites have had all the time that is safe. */
  mustStart = false;
  readonly #context: RunContext;
  #watch: AbortController | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** The time runs only while optional prerequisites alone keep the cluster down, because it cannot start earlier. */
  watchIf(onlyOptionalAreOpen: boolean): void {
    const { config, ports, over, wakeup } = this.#context;
    if (!onlyOptionalAreOpen) {
      this.#watch?.abort(new Error('no optional prerequisite delays the start'));
      this.#watch = undefined;
      return;
    }
    if (this.#watch || !config.stack.followPeers || !unitsOf(config).includes(pacemaker)) return;

    this.#watch = new AbortController();
    const signal = AbortSignal.any([this.#watch.signal, over]);
    const giveUp = (isDue: boolean) => {
      this.mustStart ||= isDue;
      wakeup.poke();
    };
    untilPeersMayFence(ports, signal).then(giveUp).catch(ignoreAbort(signal));
  }
}

/** Resolves to false at once if no peer would ever fence this node for being late. */
async function untilPeersMayFence(ports: Ports, signal: AbortSignal): Promise<boolean> {
  const { clock, files } = ports;
  const began = clock.now();
  const conf = (await readCorosyncConf(files).catch(() => undefined)) ?? '';
  const cib = await readCib(files).catch(() => undefined);
  if (!fencesLateNodes(quorumOptions(conf), cib)) return false;

  let runsSince: Milliseconds | undefined;
  for (let askedAt = began; ; askedAt = clock.now()) {
    runsSince = (await mayRunElsewhere(conf, ports, signal)) ? (runsSince ?? askedAt) : undefined;
    const left = (runsSince ?? Infinity) + safeDelay(cib) - clock.now();
    await clock.sleep(Math.max(0, Math.min(pause, left)), signal);
    if (left <= pause) return true;
  }
}

/** One peer is enough: it may have waited out dc-deadtime alone, and then fences as soon as another brings the quorum. */
async function mayRunElsewhere(conf: string, ports: Ports, signal: AbortSignal): Promise<boolean> {
  const nodes = clusterNodes(conf);
  // With multicast, corosync 2 needs no list of nodes, so there is nobody to ask.
  if (nodes.length === 0) return true;

  const own = await nodeByHostname(nodes, ports);
  const peers = nodes.filter(node => node !== own);
  const answers = await Promise.all(peers.map(peer => askPeerCorosync(peer, conf, ports, signal)));
  return answers.includes('may-run');
}
