/** Defines the colours and the style sheets of the SVG timeline and of the HTML report. */
import { EscapedMarkup } from './markup.ts';

/**
 * The colours of the light scheme. The contrast to the background is at least 4.5:1 for text and 3:1 for bars. For
 * colour-blind readers, the hues follow the Okabe-Ito palette and bars also differ in pattern.
 */
export const lightPalette = {
  paper: '#ffffff',
  band: '#f4f6f8',
  ink: '#1b1f24',
  muted: '#57606a',
  line: '#d0d7de',
  wait: '#0069a8',
  start: '#00734f',
  bad: '#b13a00',
  doubtful: '#7d5700',
  grey: '#66707a',
  /** The colour of text on a bar. */
  onBar: '#ffffff',
};

export type Palette = Readonly<typeof lightPalette>;

export const darkPalette: Palette = {
  paper: '#0f1419',
  band: '#171d24',
  ink: '#e8edf2',
  muted: '#a3adb8',
  line: '#39424d',
  wait: '#5cb3ec',
  start: '#35c295',
  bad: '#ff9466',
  doubtful: '#e3b341',
  grey: '#97a1ac',
  onBar: '#0f1419',
};

/**
 * The style sheet of the SVG timeline. It spells out the rules for both light and dark colours, because some SVG
 * viewers do not support CSS variables.
 */
export const svgStyleSheet = new EscapedMarkup(`
text { font-family: system-ui, "Segoe UI", "DejaVu Sans", sans-serif; font-size: 12px }
.word { font-size: 24px; font-weight: 700 } .strong { font-weight: 700; font-size: 13px } .small { font-size: 11px }
.end { text-anchor: end } .middle { text-anchor: middle }
${formatColourRules(lightPalette)}
@media screen and (prefers-color-scheme: dark) {
${formatColourRules(darkPalette)}
}
`);

function formatColourRules({
  paper,
  band,
  ink,
  muted,
  line,
  wait,
  start,
  bad,
  doubtful,
  grey,
  onBar,
}: Palette): string {
  return `text { fill: ${ink} } .muted { fill: ${muted} }
.paper { fill: ${paper} } .band { fill: ${band} } .grid { stroke: ${line}; stroke-width: 1 }
.good { fill: ${start} } .bad { fill: ${bad} } .doubtful { fill: ${doubtful} } .none { fill: ${muted} }
.aside { opacity: .35 } .culprit { fill: ${bad}; fill-opacity: .08 }
.failed, .start, .stop { stroke: none } .wait { fill: ${wait}; fill-opacity: .15; stroke: ${wait} } .start { fill: ${start} } .failed { fill: ${bad} } .stop { fill: ${grey} }
.stable { fill: url(#dots); stroke: ${wait} } .dots { fill: ${wait} }
.readiness { fill: url(#hatch); stroke: ${start} } .hatch { stroke: ${start}; stroke-width: 3 }
.queued { fill: url(#cross); stroke: ${grey} } .cross { stroke: ${grey}; stroke-width: 1.5 }
.pause { fill: ${paper}; stroke: ${grey}; stroke-dasharray: 3 2 }
.state { fill: ${band}; stroke: ${grey} } .held { fill: ${start} }
.doubt { fill: url(#bars); stroke: ${doubtful} } .bars { stroke: ${doubtful}; stroke-width: 2 }
.late { fill: url(#slant); stroke: ${bad} } .slant { stroke: ${bad}; stroke-width: 3 }
.torn { fill: ${paper}; stroke: ${muted}; stroke-width: 1 }
.critical { fill: ${ink} } .link { stroke: ${ink}; stroke-width: 1.5; fill: none }
.on { fill: ${onBar} } .mark { stroke: ${paper}; stroke-width: 3; paint-order: stroke; stroke-linejoin: round }
.gate { stroke: ${ink}; stroke-width: 1.5 } .limit { stroke: ${bad}; stroke-width: 1.5; stroke-dasharray: 6 3 } .event { stroke: ${doubtful}; stroke-width: 1.5; stroke-dasharray: 2 2 }`;
}

/** The style sheet of the HTML page around the picture. */
export const htmlStyleSheet = new EscapedMarkup(`
:root { color-scheme: light dark; ${formatCssVariables(lightPalette)} }
@media screen and (prefers-color-scheme: dark) { :root { ${formatCssVariables(darkPalette)} } }
* { box-sizing: border-box }
body { margin: 0 auto; max-width: 76rem; padding: 1.25rem 1.25rem 3rem; background: var(--paper); color: var(--ink); font: 15px/1.45 system-ui, "Segoe UI", "DejaVu Sans", sans-serif; overflow-wrap: anywhere }
h1 { display: flex; flex-wrap: wrap; align-items: baseline; gap: .2rem .9rem; font-size: 1.05rem; margin: 0 }
h1 b { font-size: 1.75rem; white-space: nowrap } h2 { font-size: 1.05rem; margin: 1.8rem 0 .5rem }
.begun, .muted { color: var(--muted) } .begun { margin: .1rem 0 .7rem; font-size: .87rem }
.good { color: var(--start) } .bad { color: var(--bad) } .doubtful { color: var(--doubtful) } .none { color: var(--muted) }
dl.head { display: grid; grid-template-columns: max-content 1fr; gap: .25rem 1rem; margin: 0 } dl.head dt { font-weight: 700 } dl.head dd { margin: 0 }
.picture { display: block; width: 100%; height: auto; overflow: visible; background: var(--paper); forced-color-adjust: none } .patterns { position: absolute } .above { display: none }
.above text:not(.on) { stroke: var(--paper); stroke-width: 4px; paint-order: stroke } .picture a:hover .strong { text-decoration: underline }
.rows { margin-top: 1.2rem; border-bottom: 1px solid var(--line) }
.row { display: grid; grid-template-columns: 1.2rem minmax(0, 22rem) minmax(0, 1fr); gap: 0 .3rem; border-top: 1px solid var(--line); padding: .3rem 0; font-size: .87rem } .row > .muted { grid-column: 2 / -1 } .sign { font-weight: 700 } .row small, .short { color: var(--muted) } .short { overflow: hidden; text-overflow: ellipsis; white-space: nowrap } details[open] > summary .short { display: none }
summary.row { cursor: pointer; list-style: none } summary.row::-webkit-details-marker { display: none } summary.row:hover { background: var(--band) }
summary:focus-visible { outline: 3px solid var(--wait); outline-offset: -2px }
.facts { padding: .2rem 1.5rem .8rem; font-size: .87rem; background: var(--band) } .facts p { margin: .25rem 0 }
pre { margin: .4rem 0; padding: .5rem; font-size: .78rem; white-space: pre-wrap; background: var(--paper); border: 1px solid var(--line) }
.steps { margin: 0; padding-left: 1.1rem; overflow-wrap: normal; overflow-x: auto } .steps pre { margin: .2rem 0; padding: .2rem .5rem; white-space: pre; overflow-x: auto; user-select: all } dl.head dd { min-width: 0 }
.wide { overflow-x: auto } table { border-collapse: collapse; width: 100%; font-size: .87rem } th { text-align: left; border-bottom: 2px solid var(--line) } td, th { padding: .25rem .9rem .25rem 0; vertical-align: top } td { border-bottom: 1px solid var(--line) } td.number, th.number { text-align: right; white-space: nowrap }
section > details > summary { cursor: pointer; padding: .3rem 0 } footer { margin-top: 2rem; font-size: .8rem; color: var(--muted) }
@media (max-width: 45rem) { body { padding: .8rem .7rem 2rem } .beside { display: none } .above { display: block } .row { grid-template-columns: 1.2rem minmax(0, 1fr) } .short { grid-column: 2 } dl.head { grid-template-columns: 1fr; gap: 0 } dl.head dd { margin-bottom: .4rem } .pair td { display: block; border: 0; padding: 0 } .pair td.number { display: inline-block; text-align: left; padding-right: .9rem } .pair td:last-child { border-bottom: 1px solid var(--line); padding-bottom: .4rem; margin-bottom: .4rem } .pair thead { display: none } }
@media print { body { max-width: none; padding: 0; font-size: 11px; -webkit-print-color-adjust: exact; print-color-adjust: exact } .row, .facts, tr { break-inside: avoid } details::details-content { content-visibility: visible; display: block } .data { display: none } }
`);

function formatCssVariables({ onBar, ...colours }: Palette): string {
  return Object.entries({ ...colours, on: onBar })
    .map(([name, colour]) => `--${name}: ${colour}`)
    .join('; ');
}
