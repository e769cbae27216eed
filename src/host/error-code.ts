/** The codes in the errors of the system. */

/** Whether an error of the file system says that nothing is there: a part of the path is missing, or is no folder. */
export function isAbsence(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(codeOf(error));
}

export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}
