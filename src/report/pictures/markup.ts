/** Builds the text of SVG and HTML. A value in a template is escaped, unless it is markup itself. */
import { escapeXml } from '../text/layout.ts';

/**
 * Text that can go into HTML or SVG without further escaping. Only {@link markup} and muster's style sheets create it,
 * so a log line in a report cannot inject tags.
 */
export class EscapedMarkup {
  readonly #text: string;
  constructor(text: string) {
    this.#text = text;
  }
  toString(): string {
    return this.#text;
  }
}

type Part = string | number | EscapedMarkup | readonly EscapedMarkup[];

export function markup(template: TemplateStringsArray, ...parts: readonly Part[]): EscapedMarkup {
  return new EscapedMarkup(template.map((text, index) => text + formatPart(parts[index] ?? '')).join(''));
}

export const emptyMarkup = new EscapedMarkup('');

function formatPart(part: Part): string {
  if (typeof part === 'number') return String(Math.round(part * 100) / 100);
  if (typeof part === 'string') return escapeMarkup(part);
  return part instanceof EscapedMarkup ? part.toString() : part.map(String).join('');
}

/** Escapes one line for both HTML and XML. */
export function escapeMarkup(text: string): string {
  return escapeXml(text).replaceAll("'", '&#39;');
}
