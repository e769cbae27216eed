import { expect, it } from 'vitest';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { ocf } from '../support/resources.ts';
import { written } from '../support/written.ts';

const guest = ocf('vm', 'VirtualDomain', { config: '/srv/vms/vm.xml' });
const site = { enabled: ['srv-vms.mount'], files: { '/etc/fstab': 'n1:/vms /srv/vms glusterfs _netdev' } };

it('proposes a needed mount once, and lets muster repeat it', async () => {
  expect((await written(guest, site)).optional).toEqual([
    { unit: 'srv-vms.mount', start: true, timeout: '2min', required: false },
  ]);
});

it.each([
  ['without entries', {}],
  ['with entries', site],
])('shows how to add a service to a file %s', async (_, changes) => {
  const text = (await written(guest, changes)).text.replace('# mystore:', 'mystore:');
  const { config } = parseConfig([{ file: 'muster.yaml', text }]);
  expect(config?.prerequisites.map(({ name }) => name)).toContain('mystore');
});
