/** Says which part of a network manager's file no check covers. */
export function uncheckedNetwork(path: string, text: string): string {
  return path === '' ? '' : text;
}
