/** Remedies for corosync.conf that findings, causes and readiness share. */

export const addQuorumDevice = 'add a quorum device: pcs quorum device add model net host=HOST algorithm=ffsplit';

export const addQuorumProvider =
  'add `provider: corosync_votequorum` on a line of its own to the quorum section of /etc/corosync/corosync.conf on all nodes';

export const getCorosyncConf =
  'copy /etc/corosync/corosync.conf from a working node; for a new cluster: pcs cluster setup NAME NODE NODE';

/** Debian's installer writes `127.0.1.1 NAME`, and that line wins over a correct one. */
export const correctHosts =
  'remove the name from the lines of /etc/hosts that begin with 127 or ::1, and keep or add a line with its ring address';
