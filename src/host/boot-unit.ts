/** Detects whether this process is the one that muster.service runs. */

/** systemd sets INVOCATION_ID for what it runs. A shell may inherit one, but then muster's parent is not systemd. */
export function isBootUnit(): boolean {
  return process.env['INVOCATION_ID'] !== undefined && process.ppid === 1;
}

/**
 * Checks whether the limits of muster.service apply to this process and its children. The unit says so by $MUSTER_VIEW,
 * and a drop-in that switches the sandbox off may empty it. The answer is not cached, because the executable is loaded
 * long before it is started.
 */
export function isInSandbox(): boolean {
  return isBootUnit() && (process.env['MUSTER_VIEW'] ?? '') !== '';
}
