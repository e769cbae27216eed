// Writes the man pages, from the definitions of the program: node scripts/build/man-pages.ts [FOLDER] (default: dist/man)
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { renderConfigManPage, renderMusterManPage } from '../../src/commands/install/embedded/man-pages.ts';

const root = new URL('../../', import.meta.url);
const folder = process.argv[2] ?? new URL('dist/man', root).pathname;
const { version } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')) as { version: string };

mkdirSync(folder, { recursive: true });
writeFileSync(`${folder}/muster.8`, renderMusterManPage(version, dateOf(version)));
writeFileSync(`${folder}/muster.yaml.5`, renderConfigManPage(version, dateOf(version)));

/** Returns the date of SOURCE_DATE_EPOCH, or else that of the release. An unreleased version gets today's date. */
function dateOf(release: string): string {
  const epoch = process.env['SOURCE_DATE_EPOCH'];
  if (epoch !== undefined && /^\d{1,11}$/.test(epoch)) return dayOf(new Date(Number(epoch) * 1000));
  const changes = readFileSync(new URL('CHANGELOG.md', root), 'utf8');
  const heading = changes.split('\n').find(line => line.startsWith(`## [${release}]`));
  return /\d{4}-\d\d-\d\d/.exec(heading ?? '')?.[0] ?? dayOf(new Date());
}

function dayOf(moment: Date): string {
  return moment.toISOString().slice(0, 10);
}
