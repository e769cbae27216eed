/** Decodes octal escapes, such as `\040` for a space, which /etc/fstab and /proc/self/mountinfo use in paths. */
export function unescapeOctal(word: string): string {
  return word.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}
