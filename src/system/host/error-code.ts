/** Reads the codes of system errors, such as `ENOENT`. */

/**
 * Checks whether an error of the file system means that nothing is there. A part of the path is then missing, or is not
 * a folder.
 */
export function isPathMissingError(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(getErrorCode(error));
}

export function getErrorCode(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}
