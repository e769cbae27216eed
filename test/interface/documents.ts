/** The keys of JSON documents with their types, by schema: `prerequisites[].metMs`: `null number`. */

/** A key that is not always there has `absent` among its types. */
export type Keys = Readonly<Record<string, string>>;

interface Seen {
  readonly types: Set<string>;
  times: number;
  /** How often it was an object, which has keys. */
  objects: number;
}

type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/** Their further keys are no part of the contract: docs/report.md. */
const open = new Map<string, readonly string[]>([
  ['events[]', ['at', 'type']],
  // By outcome.
  ['outcomes', []],
]);

/** Of all documents, and of those within them. */
export function keysOf(texts: readonly string[]): Record<string, Keys> {
  const schemas = new Map<string, Map<string, Seen>>();
  for (const text of texts) note(schemas, JSON.parse(text) as Json);
  return Object.fromEntries([...schemas].map(([schema, seen]) => [schema, described(seen)]));
}

function note(schemas: Map<string, Map<string, Seen>>, document: Json): string {
  const schema = schemaOf(document) ?? 'no schema';
  const seen = schemas.get(schema) ?? new Map<string, Seen>();
  schemas.set(schema, seen);
  const look = (path: string, value: Json) => {
    const within = path !== '' && schemaOf(value) !== undefined;
    const known = seen.get(path) ?? { types: new Set<string>(), times: 0, objects: 0 };
    seen.set(path, known);
    known.types.add(within ? note(schemas, value) : typeOf(value));
    known.times += 1;
    if (within || typeof value !== 'object' || value === null) return;
    if (isList(value)) {
      for (const each of value) look(`${path}[]`, each);
      return;
    }
    known.objects += 1;
    const keys = Object.entries(value).filter(([key]) => open.get(path)?.includes(key) ?? true);
    for (const [key, below] of keys) look(path === '' ? key : `${path}.${key}`, below);
  };
  look('', document);
  return schema;
}

function described(seen: ReadonlyMap<string, Seen>): Keys {
  const keys = [...seen].filter(([path]) => path !== '');
  return Object.fromEntries(
    keys.map(([path, { types, times }]) => {
      const isAlways = path.endsWith('[]') || times === seen.get(parentOf(path))?.objects;
      return [path, [...types, ...(isAlways ? [] : ['absent'])].toSorted().join(' ')];
    }),
  );
}

/** Of `cluster.dc` it is `cluster`, of `runs[]` it is `runs`, and of `runs` the whole. */
export function parentOf(path: string): string {
  return path.replace(/(\[\]|(^|\.)[^.[\]]+)$/, '');
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

function schemaOf(value: Json): string | undefined {
  if (typeof value !== 'object' || value === null || isList(value)) return undefined;
  const { schema } = value as { readonly schema?: unknown };
  return typeof schema === 'string' ? schema : undefined;
}

function typeOf(value: Json): string {
  if (value === null) return 'null';
  return isList(value) ? 'list' : typeof value;
}
