import { mountUnitName } from '../systemd/unit-name.ts';

/** A list is one of alternatives, or of names. */
export type Value = string | number | boolean | readonly Value[] | { readonly [key: string]: Value };

/** What a look at the node led to. */
export interface Proposal {
  /** Made unique when all are put together. */
  readonly name: string;
  /** As in the file: the kind first. */
  readonly fields: Readonly<Record<string, Value>>;
  /** What has to be there first, as `keyOf` has it: the names are known only when all are put together. */
  readonly after?: readonly string[];
  /** Where it comes from, for the comment above it. */
  readonly why: string;
}

/** One section of the file. */
export interface Part {
  readonly heading: string;
  readonly proposals: readonly Proposal[];
  /** Units that muster does not wait for, but that must outlast the resources at shutdown. */
  readonly stopAfterPacemaker?: readonly string[];
  /** What the administrator has to know or decide: comments in the file. */
  readonly remarks: readonly string[];
  /** What was taken from where, one line each. */
  readonly taken: readonly string[];
}

/** What a proposal waits for, in one line. */
export function thingOf({ fields }: Pick<Proposal, 'fields'>): string {
  return textsOf(Object.values(fields)[0] ?? '').join(' or ');
}

function textsOf(value: Value): string[] {
  return typeof value === 'object' ? Object.values(value).flatMap(textsOf) : [String(value)];
}

/** For a guess, which must not keep the node down. */
export function optional(proposal: Proposal): Proposal {
  return { ...proposal, fields: { ...proposal.fields, timeout: '1min', required: false } };
}

/** The same for two proposals that wait for the same thing: a mount point and its unit are one. */
export function keyOf(proposal: Pick<Proposal, 'fields'>): string {
  const [kind = ''] = Object.keys(proposal.fields);
  const thing = thingOf(proposal);
  return kind === 'mount' ? `unit ${mountUnitName(thing) ?? thing}` : `${kind} ${thing}`;
}

/** A name of a prerequisite out of any text: `/srv/data` is `srv-data`. */
export function nameFrom(text: string, otherwise: string): string {
  const name = text
    .replaceAll(/[^A-Za-z0-9_.]+/g, '-')
    .replaceAll(/^[^A-Za-z0-9]+|[-.]+$/g, '')
    .slice(0, 48);
  return name === '' ? otherwise : name;
}
