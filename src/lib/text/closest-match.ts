/**
 * Returns the candidate that a person most likely meant by `word`, or undefined if none is close enough for a guess.
 */
export function findClosestMatch(word: string, candidates: readonly string[]): string | undefined {
  const typed = word.slice(0, 64).toLowerCase();
  const limit = allowedTypos(typed);

  let best: string | undefined;
  let bestDistance = limit + 1;
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - typed.length) > limit) continue;
    const distance = editDistance(typed, candidate.toLowerCase(), bestDistance - 1);
    if (distance < bestDistance && distance < candidate.length) [best, bestDistance] = [candidate, distance];
  }
  return best;
}

function allowedTypos(word: string): number {
  if (word.length <= 5) return 1;
  return word.length <= 9 ? 2 : 3;
}

/**
 * Returns how many insertions, deletions, substitutions and swaps of adjacent characters turn one word into the other
 * (optimal string alignment). Gives up with Infinity beyond `limit`.
 */
function editDistance(from: string, to: string, limit: number): number {
  const at = (row: readonly number[], column: number) => row[column] ?? Infinity;
  let beforeLast: number[] = [];
  let last = Array.from({ length: to.length + 1 }, (_, i) => i);
  let least = 0;

  for (let row = 1; row <= from.length; row++) {
    const current = [row];
    const leastBefore = least;
    least = row;
    for (let column = 1; column <= to.length; column++) {
      const differs = from[row - 1] === to[column - 1] ? 0 : 1;
      const swapped = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      const distance = Math.min(
        at(last, column) + 1,
        at(current, column - 1) + 1,
        at(last, column - 1) + differs,
        swapped ? at(beforeLast, column - 2) + 1 : Infinity,
      );
      current.push(distance);
      least = Math.min(least, distance);
    }

    // Give up only if the last two rows of the edit distance matrix both exceed `limit`. One row is not enough, because
    // a swap of characters builds on the row before last.
    if (Math.min(least, leastBefore) > limit) return Infinity;
    [beforeLast, last] = [last, current];
  }
  return at(last, to.length);
}
