/** Text of SVG and HTML. Whatever is put into a template is escaped, unless it is markup itself. */
import { escapeXml } from '../report/text/layout.ts';

/** Only {@link markup} and our own style sheets make these, so that a text from a report cannot pass as one. */
export class Markup {
  readonly #text: string;
  constructor(text: string) {
    this.#text = text;
  }
  toString(): string {
    return this.#text;
  }
}

type Part = string | number | Markup | readonly Markup[];

export function markup(fixed: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(fixed.map((text, index) => text + write(parts[index] ?? '')).join(''));
}

export const nothing = new Markup('');

function write(part: Part): string {
  if (typeof part === 'number') return String(Math.round(part * 100) / 100);
  if (typeof part === 'string') return escape(part);
  return part instanceof Markup ? part.toString() : part.map(String).join('');
}

/** One line that neither HTML nor XML can stumble over. */
export function escape(text: string): string {
  return escapeXml(text).replaceAll("'", '&#39;');
}
