/**
 * Draws the small parts of the SVG timeline: labels, rectangles, status icons and fill patterns. muster cannot measure
 * text, so it estimates widths for the widest usual font.
 */
import type { StatusTone } from '../text/layout.ts';
import { displayWidth, truncateToWidth } from '../text/wrap.ts';
import { markup, type EscapedMarkup } from './markup.ts';

/** Returns an upper estimate of a label's width, in DejaVu Sans of 11 pixels. */
export function estimateLabelWidth(label: string): number {
  return displayWidth(label) * 11 * 0.63;
}

export function truncateLabel(label: string, columns: number): string {
  return truncateToWidth(label, columns, { utf8: true });
}

export function drawText(x: number, y: number, cssClass: string, label: string): EscapedMarkup {
  return markup`<text${cssClass && markup` class="${cssClass}"`} x="${x}" y="${y}">${label}</text>`;
}

export function drawRect(
  cssClass: string,
  [x, width]: [number, number],
  [y, height]: [number, number],
  title?: string,
): EscapedMarkup {
  const end = title === undefined ? markup`/>` : markup`><title>${title}</title></rect>`;
  return markup`<rect class="${cssClass}" x="${x}" y="${y}" width="${width}" height="${height}"${end}`;
}

export function drawGroup(parts: readonly EscapedMarkup[]): EscapedMarkup {
  return markup`<g>${parts}</g>\n`;
}

export const statusIconPaths: Readonly<Record<StatusTone, string>> = {
  good: 'M-5 0L-3 -2L-1.5 -0.5L3.5 -5L5 -3.5L-1.5 3Z',
  bad: 'M-5 -3.5L-3.5 -5L0 -1.5L3.5 -5L5 -3.5L1.5 0L5 3.5L3.5 5L0 1.5L-3.5 5L-5 3.5L-1.5 0Z',
  doubtful: 'M-1 -5.5H1L0.8 1.5H-0.8ZM-1 3H1V5H-1Z',
  none: 'M-4 -1H4V1H-4Z',
};

/**
 * Draws a status icon: a tick for `good`, a cross for `bad`, an exclamation mark for `doubtful` or a dash for `none`.
 */
export function drawStatusIcon(tone: StatusTone, x: number, y: number, size = 1): EscapedMarkup {
  return markup`<path class="${tone}" transform="translate(${x} ${y}) scale(${size})" d="${statusIconPaths[tone]}"/>`;
}

/**
 * The SVG definitions of the hatched and dotted fills of bars. Bars refer to them by id, so a document must contain
 * them exactly once.
 */
export const svgFillPatterns: EscapedMarkup = markup`<defs>
<pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path class="hatch" d="M0 0V6"/></pattern>
<pattern id="slant" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(-45)"><path class="slant" d="M0 0V6"/></pattern>
<pattern id="cross" width="6" height="6" patternUnits="userSpaceOnUse"><path class="cross" d="M0 6L6 0M0 0L6 6"/></pattern>
<pattern id="bars" width="6" height="6" patternUnits="userSpaceOnUse"><path class="bars" d="M1 0V6"/></pattern>
<pattern id="dots" width="5" height="5" patternUnits="userSpaceOnUse"><circle class="dots" cx="2.5" cy="2.5" r="1.4"/></pattern>
</defs>`;
