import { createNodeFacts, type NodeFacts } from '../../../src/advice/checks/node-facts.ts';
import type { Case } from './case.ts';
import { fakeSystemd } from './fake-systemd.ts';
import { config, files, node, programs } from './node.ts';

export type Changes = Pick<Case, 'file' | 'units' | 'files'>;

/** Returns the facts of the usual node with these changes, for a test of a single check. */
export function factsWith({ file, units, files: content }: Changes): NodeFacts {
  return createNodeFacts(config(file), {
    systemd: fakeSystemd(node(units)),
    files: files({ ...programs, ...content }),
  });
}
