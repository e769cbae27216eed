import { node, type NodeOptions } from './node.ts';

export const folder = '/var/lib/muster/guard';

export const hold =
  'version: 1\nrejoin: { afterUncleanShutdown: hold }\nprerequisites: { ready: { path: /srv/ready } }\n';

export const guard = {
  name: 'muster-guard.service',
  type: 'oneshot',
  remainAfterExit: true,
  unitFileState: 'enabled',
} as const;

export const boot = { name: 'muster.service', unitFileState: 'enabled' } as const;

export function crashed({ mark = 'run-1\n', ...options }: NodeOptions & { readonly mark?: string } = {}) {
  const testNode = node({ file: hold, units: [guard, boot], ...options });
  testNode.stores.put(`${folder}/running`, mark);
  return testNode;
}

export const recordOf = (testNode: ReturnType<typeof node>) =>
  JSON.parse(testNode.stores.text(`${folder}/record.json`) ?? 'null') as Record<string, unknown> | null;
