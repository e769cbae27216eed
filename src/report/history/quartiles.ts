/** Computes the quartiles of a list of times, and finds outliers. */

/** Half of the values lie between `lower` and `upper`, and half of them lie below `median`. */
export interface Quartiles {
  readonly lower: number;
  readonly median: number;
  readonly upper: number;
}

/** Computes the quartiles by interpolating between values. Returns undefined if there are no values. */
export function computeQuartiles(values: readonly number[]): Quartiles | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (part: number) => {
    const place = (sorted.length - 1) * part;
    const below = sorted[Math.floor(place)] ?? NaN;
    const above = sorted[Math.ceil(place)] ?? NaN;
    return below + (above - below) * (place - Math.floor(place));
  };
  return sorted.length === 0 ? undefined : { lower: at(0.25), median: at(0.5), upper: at(0.75) };
}

/** True if the value is no outlier by Tukey's rule, so it lies within 1.5 interquartile ranges of the quartiles. */
export function isWithinUsualRange(value: number, { lower, upper }: Quartiles): boolean {
  const margin = 1.5 * (upper - lower);
  return value >= lower - margin && value <= upper + margin;
}
