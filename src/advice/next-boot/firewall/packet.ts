/** A UDP packet of corosync between this node and a peer. */
export interface CorosyncPacket {
  readonly link: string;
  readonly own: string;
  readonly peer: string;
  readonly port: number;
  /** True for knet, which also sends from that port. A firewall then takes the peer's packets for replies. */
  readonly isSymmetric: boolean;
}

/** What the saved rules do to a packet. `replies-only` closes a port that is open now, but lets knet in. */
export type FirewallVerdict = 'open' | 'replies-only' | 'unknown' | 'blocked';

export interface SavedFirewall {
  /** Where the saved rules are, worded for a message. */
  readonly place: string;
  readonly remedy: string;
  readonly judge: (packet: CorosyncPacket) => Promise<FirewallVerdict>;
  /** Names a difference from the running rules that may stop other traffic, such as that of resources. */
  readonly otherDifference: string | undefined;
}
