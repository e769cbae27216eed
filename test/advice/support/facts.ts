/**
 * Compares findings with `code severity: fact … fact`. The message has to contain these facts in this order; its other words may
 * change. Returns the expectation for each line that meets it, and the line itself for any other.
 */
export function withFacts(lines: readonly string[], expected: readonly string[]): string[] {
  return lines.map((line, i) => (hasFacts(line, expected[i]) ? (expected[i] ?? line) : line));
}

function hasFacts(line: string, expected = ''): boolean {
  const head = /^[a-z-]+ [a-z]+/.exec(expected)?.[0] ?? expected;
  if (!line.startsWith(`${head}: `)) return false;
  let from = head.length;
  return expected
    .slice(head.length + 2)
    .split(' … ')
    .every(fact => {
      const at = line.indexOf(fact, from);
      from = at + fact.length;
      return at >= 0;
    });
}
