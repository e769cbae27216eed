import { expect, test } from 'vitest';
import { findResourceForbiddingStart } from '../../../src/advice/cluster/refused-starts.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  { fields: 'unit: web, start: true', triggeredBy: [], owner: 'site' },
  { fields: 'unit: web', triggeredBy: ['web.socket'], owner: 'site' },
  { fields: 'unit: web', triggeredBy: [], owner: undefined },
  { fields: 'unit: web, state: inactive', triggeredBy: ['web.socket'], owner: undefined },
  { fields: 'unit: other, start: true', triggeredBy: [], owner: undefined },
])('`$fields` with the triggers $triggeredBy is left to $owner', async ({ fields, triggeredBy, owner }) => {
  const node = factsWith({
    file: `prerequisites: { it: { ${fields} } }`,
    files: { [cibPath]: cib(primitive('site', 'systemd:web')) },
    units: { 'web.service': { triggeredBy } },
  });
  const resource = await findResourceForbiddingStart(node.config.prerequisites[0]!.spec, node);
  expect(resource?.id).toBe(owner);
});
