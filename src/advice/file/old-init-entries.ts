/** Finds entries that the `muster init` of 0.1.0 or 0.2.0 guessed, and that can keep a node down or get it fenced. */
import { decodeUtf8OrUtf16, maxConfigFileBytes } from '../../config/yaml/source-text.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/**
 * Matches the header comment that `muster init` 0.1.0 or 0.2.0 wrote into muster.yaml, wherever its lines are wrapped.
 */
const oldHeaderPattern = /^# What .+ needs before its cluster (?:.|\n# )*?muster(?:\s|# )+init`/m;
/**
 * Matches a prerequisite as `muster init` 0.1.0 or 0.2.0 wrote it. That is a comment that ends with a colon, then
 * `name: { … }` on one line.
 */
const entryPattern = /((?:^ {2}#.*\n)+?)(?<=:\n) {2}"?([\w.-]+)"?: (\{.*\})$/gm;
/**
 * Matches the names that an earlier `muster init` gave to optional prerequisites, such as `clock` or `ring1`. It gave
 * them a timeout of one minute, a delay that can get the node fenced.
 */
const optionalNamePattern = /^(ring\d+|qdevice-host|clock|time-daemon|(fence|link|replication)-.+|sbd-disk-\d+)$/;

export async function checkRiskyEntriesFromOldInit({ config, saved }: NodeFacts): Promise<Finding[]> {
  return flatMapAsync(config.sources, async file => {
    const text = ((await saved.read(file, 2 * maxConfigFileBytes, decodeUtf8OrUtf16)) ?? '').replaceAll('\r\n', '\n');
    if (!oldHeaderPattern.test(text.slice(0, 1000))) return [];

    const known = new Set(config.prerequisites.map(({ name }) => name));
    const entries = [...text.matchAll(entryPattern)].map(([, comment = '', name = '', fields = '']) => ({
      comment,
      name,
      fields,
    }));
    const own = entries.filter(({ name }) => known.has(name));

    const required = own.filter(
      ({ comment, fields }) => !/\brequired:/.test(fields) && !comment.includes('SBD_DEVICE'),
    );
    const longWaits = own.filter(
      ({ name, fields }) => optionalNamePattern.test(name) && fields.includes('timeout: 1min, required: false'),
    );
    return [...describeRequiredEntries(file, required), ...describeLongWaits(file, longWaits)];
  });
}

type Entries = readonly { readonly name: string }[];

const formatNames = (entries: Entries): string =>
  joinNames(
    entries.map(({ name }) => name),
    maxListedNames,
  );
const compare = 'or compare the file with a new one: muster init --stdout';

function describeRequiredEntries(file: string, entries: Entries): Finding[] {
  if (entries.length === 0) return [];
  const message = `an earlier muster init has made ${formatNames(entries)} required in ${file}. If such a thing is missing at boot, this whole node stays down`;
  const remedy = `add \`required: true\` to each entry that is worth this, and \`required: false\` with a timeout to the others; ${compare}`;
  return [{ code: 'risky-guess', severity: 'warning', message, remedy }];
}

function describeLongWaits(file: string, entries: Entries): Finding[] {
  if (entries.length === 0) return [];
  const message = `an earlier muster init lets this node wait a minute for ${formatNames(entries)} in ${file}. If all nodes boot together, the others may fence it meanwhile`;
  return [{ code: 'risky-guess', severity: 'warning', message, remedy: `set \`timeout: 10s\` there; ${compare}` }];
}
