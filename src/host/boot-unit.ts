/** Detects whether this process is the one that muster.service runs. */

/**
 * True if systemd started this process as a service, which sets $INVOCATION_ID. The parent must also be process 1,
 * because a shell may inherit that variable.
 */
export function isBootUnit(): boolean {
  return process.env['INVOCATION_ID'] !== undefined && process.ppid === 1;
}

/**
 * Checks whether this process runs in the systemd sandbox of muster.service, which announces the sandbox by a non-empty
 * $MUSTER_VIEW. A drop-in that switches the sandbox off may empty that variable. The answer is not cached, because the
 * executable loads its modules at build time, into a V8 snapshot.
 */
export function isInSandbox(): boolean {
  return isBootUnit() && (process.env['MUSTER_VIEW'] ?? '') !== '';
}
