import { expect, test } from 'vitest';
import { planPartialStart } from '../../../src/start/gate/partial-start-plan.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from './support/boot.ts';

const [web, db, cache, omitted] = ['web.service', 'db.service', 'cache.service', 'omitted.service'];
type Units = Partial<Record<'web' | 'db' | 'cache', Partial<VirtualUnit>>>;

test.each<[string, Units]>([
  ['db plain, web alone', { web: { wants: [db, omitted] }, db: { wants: [cache] } }],
  ['web alone', { web: { wants: [db] }, db: { initially: 'active', wants: [omitted] } }],
  ['cache plain, db alone, web alone', { web: { wants: [db], after: [db] }, db: { wants: [cache, omitted] } }],
  [
    'db alone, web alone, cache plain',
    { web: { wants: [db], after: [db] }, db: { wants: [cache] }, cache: { after: [web] } },
  ],
  [
    'web alone, db alone, cache plain',
    { web: { wants: [cache, db] }, db: { wants: [omitted] }, cache: { after: [db] } },
  ],
  ['web alone, db alone', { web: { wants: [db] }, db: { wants: [web] } }],
  ['db plain, web alone', { web: { bindsTo: [db] }, db: { after: [web] } }],
])('the plan is "%s" for %j', async (wanted, files) => {
  const units = [
    { name: web, ...files.web },
    { name: db, ...files.db },
    { name: cache, ...files.cache },
    { name: omitted },
  ];
  const { systemd } = (await boot({ units })).ports;
  const { independent, sequence } = await planPartialStart(await systemd.unit(web), [omitted], systemd);
  const requests = [...independent, ...sequence].map(({ unit, mode }) => `${unit.id.replace('.service', '')} ${mode}`);
  expect(requests.join(', ')).toBe(wanted);
});
