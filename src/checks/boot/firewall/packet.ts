/** A UDP packet of corosync between this node and a peer. Both use the same port. */
export interface Packet {
  readonly link: string;
  readonly own: string;
  readonly peer: string;
  readonly port: number;
}

/** Whether the saved rules stop a packet that the running ones let pass. It is undefined if muster cannot tell. */
export type WouldBlock = (packet: Packet) => Promise<boolean | undefined>;

export interface Firewall {
  /** Where the saved rules are, worded for a message. */
  readonly place: string;
  readonly remedy: string;
  readonly wouldBlock: WouldBlock;
}
