import { expect } from 'vitest';
import { parse } from 'yaml';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { proposeConfigFile, type ProposedConfigFile } from '../../../../src/commands/init/propose.ts';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { cib } from '../../../advice/support/cib.ts';
import { look } from './look.ts';
import type { Site } from './sites.ts';

export type Fields = Readonly<Record<string, unknown>>;

export interface Written extends ProposedConfigFile {
  readonly required: readonly Fields[];
  readonly optional: readonly Fields[];
  readonly stopped: readonly string[];
}

export const requireStorage = { requireStorage: true };
export const nothing = { required: [], optional: [], stopped: [] };

/** What `muster init` writes on a node with these resources. */
export async function written(resources: string, site: Partial<Site> = {}, options = {}): Promise<Written> {
  const files = { [cibPath]: cib(resources), ...site.files };
  const starter = proposeConfigFile(
    await look({ hostname: 'n1', enabled: [], links: {}, ...site, files }),
    'schema.json',
    options,
  );
  expect(parseConfig([{ file: 'muster.yaml', text: starter.text }]).diagnostics).toBeUndefined();
  const file = parse(starter.text) as { prerequisites: Record<string, Fields> | null; stopAfterPacemaker?: string[] };
  const all = Object.values(file.prerequisites ?? {});
  return {
    ...starter,
    required: all.filter(fields => fields['required'] !== false),
    optional: all.filter(fields => fields['required'] === false && 'timeout' in fields),
    stopped: file.stopAfterPacemaker ?? [],
  };
}
