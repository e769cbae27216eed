/** Holds the rows of a run's state, so that an event does not have to copy all of them. */

/**
 * An immutable, ordered map from the names of prerequisites or services to their states. Replacing one of n rows copies
 * only about 2 * sqrt(n) references.
 */
export interface ImmutableTable<Row> {
  readonly size: number;
  get(name: string): Row | undefined;
  /**
   * Returns a copy of this map in which the named prerequisite or service has a new state. Throws a RangeError for an
   * unknown name.
   */
  with(name: string, row: Row): ImmutableTable<Row>;
  rows(): Row[];
}

/**
 * Builds an immutable, ordered map from pairs of name and row. If two rows have the same name, the later one counts.
 */
export function createImmutableTable<Row>(rows: Iterable<readonly [name: string, row: Row]>): ImmutableTable<Row> {
  const unique = new Map(rows);
  const width = Math.ceil(Math.sqrt(unique.size));
  const places = new Map([...unique.keys()].map((name, i) => [name, { chunk: Math.floor(i / width), at: i % width }]));

  const fromChunks = (chunks: readonly (readonly Row[])[]): ImmutableTable<Row> => ({
    size: places.size,
    get(name) {
      const place = places.get(name);
      return place && chunks[place.chunk]?.[place.at];
    },
    with(name, row) {
      const place = places.get(name);
      if (!place) throw new RangeError(`no row named ${name}`);
      return fromChunks(chunks.with(place.chunk, (chunks[place.chunk] ?? []).with(place.at, row)));
    },
    rows: () => chunks.flat(),
  });

  const all = [...unique.values()];
  return fromChunks(Array.from({ length: width }, (_, i) => all.slice(i * width, (i + 1) * width)));
}
