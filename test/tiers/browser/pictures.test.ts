import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, test } from 'vitest';
import { renderHtmlReport } from '../../../src/report/pictures/html.ts';
import { renderSvgReport } from '../../../src/report/pictures/svg.ts';
import { pictured } from '../../report/support/pictures.ts';
import { reportOf } from '../../report/support/stream.ts';
import { Chromium, type Viewport } from './support/chromium.ts';
import { pageTrouble, svgShapeTrouble, svgTextTrouble } from './support/geometry.ts';

let browser: Chromium;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-pictures-'));
  browser = await Chromium.start();
});

afterAll(async () => {
  await browser[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** Shows the picture of a run; resolves with its address. */
async function show(name: string, form: 'svg' | 'html', viewport: Viewport): Promise<string> {
  const report = reportOf(pictured[name] ?? [], 2900);
  const file = join(folder, `${name.replaceAll(' ', '-')}.${form}`);
  await writeFile(file, form === 'svg' ? renderSvgReport(report) : renderHtmlReport(report));
  const address = pathToFileURL(file).href;
  await browser.open(address, viewport);
  return address;
}

const wide: Viewport = { width: 1280, scheme: 'light' };
const viewports: readonly Viewport[] = [wide, { ...wide, scheme: 'dark' }, { width: 400, scheme: 'light' }];
const background = 'getComputedStyle(document.body).backgroundColor';

describe.each(Object.keys(pictured))('the HTML of a run: %s', name => {
  it.each(viewports)('fits $width px, $scheme, without network requests or console errors', async viewport => {
    const address = await show(name, 'html', viewport);
    expect(await browser.evaluate(pageTrouble)).toEqual([]);
    expect(await browser.evaluate(svgTextTrouble)).toEqual([]);
    expect({ requests: browser.requests, complaints: browser.complaints }).toEqual({
      requests: [address],
      complaints: [],
    });
  });

  it('fits with all its rows open', async () => {
    await show(name, 'html', { width: 400, scheme: 'dark' });
    await browser.evaluate("document.querySelectorAll('details').forEach(each => (each.open = true))");
    expect(await browser.evaluate(pageTrouble)).toEqual([]);
  });
});

describe.each(Object.keys(pictured))('the SVG of a run: %s', name => {
  it('has no clipped or overlapping text, and no shape outside the picture', async () => {
    const address = await show(name, 'svg', { ...wide, height: 2000 });
    expect(await browser.evaluate('document.documentElement.localName')).toBe('svg');
    expect(await browser.evaluate(svgTextTrouble)).toEqual([]);
    expect(await browser.evaluate(svgShapeTrouble)).toEqual([]);
    expect(browser.requests).toEqual([address]);
    expect(browser.complaints).toEqual([]);
  });
});

describe('the colour scheme', () => {
  const paper = "getComputedStyle(document.querySelector('.paper')).fill";
  it.each([
    ['light', 'rgb(255, 255, 255)'],
    ['dark', 'rgb(15, 20, 25)'],
  ] as const)('follows the preference for %s', async (scheme, colour) => {
    await show('slow SAN', 'html', { width: 1280, scheme });
    expect(await browser.evaluate(background)).toBe(colour);
    await show('slow SAN', 'svg', { width: 1280, scheme });
    expect(await browser.evaluate(paper)).toBe(colour);
  });

  it('is light in print, whatever the screen has', async () => {
    await show('slow SAN', 'html', { width: 1280, scheme: 'dark', media: 'print' });
    expect(await browser.evaluate(background)).toBe('rgb(255, 255, 255)');
    await show('slow SAN', 'svg', { width: 1280, scheme: 'dark', media: 'print' });
    expect(await browser.evaluate(paper)).toBe('rgb(255, 255, 255)');
  });
});

test('the geometry checks detect clipping, overlap and scrolling', async () => {
  const drawn = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 200 50" width="200" height="50"><g><rect x="190" width="20" height="9"/></g>
<text x="10" y="20">one text</text><text x="30" y="22">two</text><text x="180" y="40">reaches out</text></svg>`;
  const svg = join(folder, 'wrong.svg');
  await writeFile(svg, drawn);
  await browser.open(pathToFileURL(svg).href, { width: 200, scheme: 'light' });
  expect(await browser.evaluate(svgTextTrouble)).toEqual(['cut: reaches out', 'overlap: one text | two']);
  expect(await browser.evaluate(svgShapeTrouble)).toHaveLength(1);
  const html = join(folder, 'wrong.html');
  await writeFile(
    html,
    '<!doctype html><body><p style="width:600px">far too wide</p><script>console.error(1)</script></body>',
  );
  await browser.open(pathToFileURL(html).href, { width: 400, scheme: 'light' });
  expect(await browser.evaluate(pageTrouble)).toEqual([
    'the page is 608 wide, the window 400',
    'reaches out: far too wide',
  ]);
  expect(browser.complaints).toHaveLength(1);
});

test('a page can be printed', async () => {
  await show('diagnosed', 'html', wide);
  const pdf = await browser.pdf();
  expect(pdf.subarray(0, 5).toString()).toBe('%PDF-');
  expect(pdf.length).toBeGreaterThan(10_000);
});

test('by keyboard each row is reached, and opens to its details', async () => {
  await show('failed with retries', 'html', wide);
  const rows = await browser.evaluate<string[]>(
    "[...document.querySelectorAll('summary.row b')].map(each => each.textContent)",
  );
  expect(rows).toContain('corosync.service');
  for (const row of rows) {
    await browser.press('Tab');
    expect(await browser.evaluate("document.activeElement.querySelector('b').textContent")).toBe(row);
    expect(await browser.evaluate('getComputedStyle(document.activeElement).outlineStyle')).toBe('solid');
    expect(await browser.evaluate("document.activeElement.querySelector('.short').checkVisibility()")).toBe(true);
    await browser.press('Enter');
    const facts = "document.activeElement.parentElement.querySelector('.facts')";
    expect(await browser.evaluate(`${facts}.checkVisibility() && ${facts}.textContent.length > 0`)).toBe(true);
  }
});

test('a row of the picture leads to its details, and opens them', async () => {
  await show('failed with retries', 'html', wide);
  const isOpen = "document.querySelector('#row4').checkVisibility()";
  expect(await browser.evaluate(isOpen)).toBe(false);
  await browser.evaluate("document.querySelector('.picture a[href=\"#row4\"]').dispatchEvent(new MouseEvent('click'))");
  expect(await browser.evaluate(isOpen)).toBe(true);
  const row = "document.querySelector('details:has(#row4) b').textContent";
  expect(await browser.evaluate(row)).toBe('corosync.service');
});

test('a screen reader gets the result of each row and a summary of the SVG', async () => {
  await show('late', 'html', wide);
  const accessible = await browser.accessible();
  expect(accessible).toEqual(
    expect.arrayContaining([expect.stringMatching(/^heading: .*LATE/), expect.stringMatching(/san\s*not met in 2min/)]),
  );
  await show('late', 'svg', wide);
  expect(await browser.accessible()).toContainEqual(expect.stringMatching(/^(image|img): LATE after 2min/));
});

test('a node name cannot inject markup into the page', async () => {
  await show('hostile', 'html', wide);
  expect(await browser.evaluate('document.title')).toMatch(/^LATE /);
  expect(await browser.evaluate("document.querySelectorAll('script, img').length")).toBe(0);
});

test('of 300 prerequisites the page shows few, and has them all in its table', async () => {
  await show('of 300', 'html', wide);
  expect(await browser.evaluate("document.querySelectorAll('summary.row').length")).toBeLessThan(35);
  expect(await browser.evaluate("document.querySelector('.data tbody').rows.length")).toBe(301);
});
