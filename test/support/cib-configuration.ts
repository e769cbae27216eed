/** The configuration section of a CIB with two nodes, from a few words. */

type Pairs = Readonly<Record<string, string>>;

export interface Configuration {
  readonly properties?: Pairs;
  /** The permanent attributes of nodes. */
  readonly nodes?: Readonly<Record<string, Pairs>>;
  readonly resources?: string;
  readonly constraints?: string;
  /** Further sections. */
  readonly more?: string;
}

export function configuration({
  properties,
  nodes,
  resources = '',
  constraints = '',
  more = '',
}: Configuration): string {
  const options = { 'dc-deadtime': '1s', 'stonith-enabled': 'false', ...properties };
  const members = ['n1', 'n2'].map(
    (name, place) =>
      `<node id="${place + 1}" uname="${name}">${set('instance_attributes', `nodes-${name}`, nodes?.[name])}</node>`,
  );
  return `<configuration><crm_config>${set('cluster_property_set', 'cib-bootstrap-options', options)}</crm_config>
<nodes>${members.join('')}</nodes><resources>${resources}</resources><constraints>${constraints}</constraints>${more}</configuration>`;
}

export function set(element: string, id: string, pairs: Pairs = {}): string {
  const nvpairs = Object.entries(pairs).map(
    ([name, value], place) => `<nvpair id="${id}-${place}" name="${name}" value="${value}"/>`,
  );
  return `<${element} id="${id}">${nvpairs.join('')}</${element}>`;
}

export function service(id: string, meta: Pairs = {}, more = ''): string {
  return `<primitive id="${id}" class="ocf" provider="lab" type="Service">${set('meta_attributes', `${id}-meta`, meta)}${more}</primitive>`;
}

export const group = (id: string, ...members: readonly string[]): string =>
  `<group id="${id}">${members.join('')}</group>`;

export function clone(id: string, member: string, meta: Pairs = {}): string {
  return `<clone id="${id}">${member}${set('meta_attributes', `${id}-meta`, meta)}</clone>`;
}

export function avoids(resource: string, node: string, id = `${resource}-avoids-${node}`): string {
  return `<rsc_location id="${id}" rsc="${resource}" node="${node}" score="-INFINITY"/>`;
}

/** `test` is the body of an expression. */
export function bannedIf(resource: string, test: string): string {
  return `<rsc_location id="${resource}-where" rsc="${resource}"><rule id="${resource}-rule" score="-INFINITY">${test}</rule></rsc_location>`;
}

export function colocation(resource: string, other: string, rest = 'score="INFINITY"'): string {
  return `<rsc_colocation id="${resource}-with-${other}" rsc="${resource}" with-rsc="${other}" ${rest}/>`;
}

export function order(first: string, then: string, rest = ''): string {
  return `<rsc_order id="${then}-after-${first}" first="${first}" then="${then}" ${rest}/>`;
}
