import { describe, expect, it } from 'vitest';
import { darkPalette, lightPalette, type Palette } from '../../../src/report/pictures/style-markup.ts';

describe.each([
  ['light', lightPalette],
  ['dark', darkPalette],
])('the colours of the %s scheme', (_, colours: Palette) => {
  it.each([
    ...(['ink', 'muted', 'start', 'bad', 'doubtful'] as const).flatMap(name => [
      [name, 'paper', 4.5] as const,
      [name, 'band', 4.5] as const,
    ]),
    ...(['wait', 'start', 'bad', 'grey'] as const).map(name => ['onBar', name, 4.5] as const),
    ...(['wait', 'start', 'bad', 'doubtful', 'grey'] as const).map(name => [name, 'paper', 3] as const),
  ])('%s on %s has a contrast of %f', (foreground, background, least) => {
    expect(contrast(colours[foreground], colours[background])).toBeGreaterThanOrEqual(least);
  });
});

/** As WCAG 2 counts it. */
function contrast(foreground: string, background: string): number {
  const [dim = 0, bright = 0] = [luminance(foreground), luminance(background)].sort((a, b) => a - b);
  return (bright + 0.05) / (dim + 0.05);
}

function luminance(colour: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map(at => {
    const part = Number.parseInt(colour.slice(at, at + 2), 16) / 255;
    return part <= 0.03928 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
