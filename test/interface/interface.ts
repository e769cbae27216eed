/** All that users, scripts and other programs can rely on, as this source has it. What is not a document is lists of lines. */
import { node } from '../commands/support/node.ts';
import { commandLines } from './command-line.ts';
import { keysOf, type Keys } from './documents.ts';
import { environmentVariables } from './environment.ts';
import { fileFields } from './file-fields.ts';
import { monitoredNodes, playAll, type Played } from './runs.ts';

export interface Interface {
  readonly commandLine: readonly string[];
  readonly file: readonly string[];
  readonly exitStatuses: readonly string[];
  readonly codes: readonly string[];
  readonly metrics: readonly string[];
  readonly attributes: readonly string[];
  readonly environment: readonly string[];
  /** By schema. */
  readonly documents: Readonly<Record<string, Keys>>;
}

export async function interfaceOfToday(): Promise<Interface> {
  const played = await playAll();
  const published = await publish();
  const lists = {
    commandLine: commandLines(),
    file: fileFields(),
    exitStatuses: played.map(exitStatus),
    codes: played.flatMap(codesOf),
    metrics: [published.metrics, ...(await statusMetrics())].flatMap(metricsIn),
    attributes: published.attributes,
    environment: environmentVariables(),
  };
  const sorted = Object.entries(lists).map(([part, lines]) => [part, [...new Set(lines)].toSorted()]);
  const texts = played.map(({ out }) => out).filter(text => text !== '');
  return { ...(Object.fromEntries(sorted) as typeof lists), documents: keysOf(texts) };
}

/** By the outcome where there is one: which run comes to it may be corrected. */
function exitStatus({ title, code, out }: Played): string {
  const { outcome, schema } = JSON.parse(out || '{}') as { readonly outcome?: string; readonly schema?: string };
  if (schema !== 'muster.report/1' || title.startsWith('muster report')) return `${title}: ${code}`;
  return outcome === 'interrupted' ? `${title}: ${code}` : `muster up, ${outcome}: ${code}`;
}

function codesOf({ out }: Played): string[] {
  const { schema, entries } = JSON.parse(out || '{}') as Partial<{ schema: string; entries: { code: string }[] }>;
  return schema === 'muster.explain/1' ? (entries ?? []).map(({ code }) => code) : [];
}

/** A run that met, missed and lost something, told to Prometheus and to the cluster. */
async function publish(): Promise<{ metrics: string; attributes: string[] }> {
  const file = 'version: 1\npublish: true\nprerequisites: { san: { path: /srv/san, required: false, timeout: 5s } }\n';
  const one = node({ file });
  const attributes: string[] = [];
  one.world.takesAttributes = argv => {
    const name = argv[argv.indexOf('--name') + 1];
    if (argv[0] === 'attrd_updater' && name !== undefined) attributes.push(name);
    return Promise.resolve({
      exitCode: 0,
      signal: undefined,
      timedOut: false,
      spawnError: undefined,
      stdout: '',
      stderr: '',
    });
  };
  await one.run('up');
  return { metrics: (await one.run('report', '--format', 'prometheus')).out, attributes };
}

async function statusMetrics(): Promise<string[]> {
  const texts: string[] = [];
  for (const [, one] of await monitoredNodes()) texts.push((await one.run('status', '--format', 'prometheus')).out);
  return texts;
}

/** `muster_run_info{trigger,version} gauge`; of closed sets also the values. */
function metricsIn(text: string): string[] {
  const types = new Map([...text.matchAll(/^# TYPE (\w+) (\w+)$/gm)].map(([, name = '', type = '']) => [name, type]));
  return [...text.matchAll(/^(\w+)(?:\{(.*)\})? \S+$/gm)].map(([, name = '', labels = '']) => {
    const isClosed = /^(outcome|severity)=/.test(labels);
    const names = [...labels.matchAll(/(\w+)="[^"]*"/g)].map(([, label = '']) => label);
    const shown = isClosed ? labels : names.toSorted().join();
    return `${name}${shown === '' ? '' : `{${shown}}`} ${types.get(name) ?? ''}`;
  });
}
