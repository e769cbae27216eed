/** The report as JSON. */
import { reportSchema, type Report } from './report.ts';

/** Ends with a line feed. Keys follow the schema, whatever order a file had; those of a newer version come last. */
export function renderJson(report: Report): string {
  const inOrder = Object.fromEntries(Object.keys(reportSchema.shape).map(key => [key, undefined]));
  return `${JSON.stringify({ ...inOrder, ...report }, null, 2)}\n`;
}

/** The JSON value of a text; undefined when it is not JSON. */
export function parseJson(json: string): unknown {
  try {
    return JSON.parse(json) as unknown;
  } catch {
    return undefined;
  }
}
