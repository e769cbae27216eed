/** The reason for a state, as a code. Decisions use it and never the text beside it, so that text is free to change. */
export type ReasonCode = NetworkReasonCode | ClusterReasonCode | UnitReasonCode;

type UnitReasonCode =
  /** A mount point has neither a line in /etc/fstab nor a unit. */
  | 'no-mount-unit'
  /** The unit has failed, and muster starts it again. */
  | 'started-again';

/** The reasons code a connection, a ping or the lookup of a name has failed. */
export type NetworkReasonCode =
  /** The other side answers that nothing listens on the port. */
  | 'refused'
  | 'silent'
  /** The last router, or this node on its own network, reports that no host has the address. */
  | 'no-route'
  /** This node has no route to the address. */
  | 'unreachable'
  | 'network-down'
  | 'no-local-address'
  | 'unknown-name'
  | 'name-server-silent'
  | 'name-server-failed';

/** The reasons code a node is not a working member of its cluster. */
export type ClusterReasonCode =
  /** None of the node's ring addresses is on an interface. */
  | 'no-ring-address'
  /** The node's ring name resolves to a loopback address. */
  | 'ring-loopback'
  | 'not-member'
  | 'not-quorate'
  /** The node has no quorum until all nodes have been seen once (wait_for_all). */
  | 'waits-for-all'
  /** Pacemaker's controller has not joined: it knows no nodes. */
  | 'no-nodes'
  | 'not-listed'
  | 'pending'
  | 'no-dc'
  | 'unclean'
  | 'offline'
  /** A remote node lacks the key that the cluster connects with. */
  | 'no-remote-key'
  /** Pacemaker has ended and asked not to be started again. */
  | 'ended-for-good';

/** Checks whether this node could not even send its request. Such a failure says nothing about the other side. */
export function isBlind(code: ReasonCode | undefined): boolean {
  return (
    code === 'unreachable' || code === 'network-down' || code === 'no-local-address' || code === 'name-server-silent'
  );
}
