/** Detects whether this process is the one that muster.service runs. */

/**
 * True if systemd started this process as a service, which sets $INVOCATION_ID. The parent must also be process 1,
 * because a shell may inherit that variable.
 */
export function isRunningAsService(): boolean {
  return process.env['INVOCATION_ID'] !== undefined && process.ppid === 1;
}

/**
 * True if this process runs under the sandbox settings of muster.service, which then sets $MUSTER_VIEW to a non-empty
 * value. A drop-in that switches the sandbox off may empty it. The answer is not a constant, because module-level code
 * runs at build time, when the executable's V8 snapshot is made.
 */
export function isInServiceSandbox(): boolean {
  return isRunningAsService() && (process.env['MUSTER_VIEW'] ?? '') !== '';
}
