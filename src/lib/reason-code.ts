/** The reason for a state, as a code. Decisions use it and never the text beside it, so that text is free to change. */
export type ReasonCode = NetworkReasonCode | ClusterReasonCode | UnitReasonCode;

type UnitReasonCode =
  /** A mount point has neither a line in /etc/fstab nor a unit. */
  | 'no-mount-unit'
  /** The unit has failed, and muster starts it again. */
  | 'started-again';

/** Why there is no connection, no echo, or no answer to a question for a name. */
export type NetworkReasonCode =
  /** The other side answers: nobody listens there. */
  | 'refused'
  | 'silent'
  /** Of the last router, or of this node on its own network: nobody has that address. */
  | 'no-route'
  /** No way leads there from this node. */
  | 'unreachable'
  | 'network-down'
  | 'no-local-address'
  | 'unknown-name'
  | 'name-server-silent'
  | 'name-server-failed';

/** Why a node is no working member of its cluster. */
export type ClusterReasonCode =
  /** None of its ring addresses is on an interface. */
  | 'no-ring-address'
  /** Its ring name resolves to a loopback address. */
  | 'ring-loopback'
  | 'not-member'
  | 'not-quorate'
  /** Not quorate until all nodes have been seen once (wait_for_all). */
  | 'waits-for-all'
  /** Pacemaker's controller has not joined: it knows no nodes. */
  | 'no-nodes'
  | 'not-listed'
  | 'pending'
  | 'no-dc'
  | 'unclean'
  | 'offline'
  /** A remote node without the key that the cluster connects with. */
  | 'no-remote-key'
  /** Pacemaker has ended and asked not to be started again. */
  | 'ended-for-good';

/** This node could not even ask: that says nothing of the other side. */
export function isBlind(why: ReasonCode | undefined): boolean {
  return why === 'unreachable' || why === 'network-down' || why === 'no-local-address' || why === 'name-server-silent';
}
