import { expect, it } from 'vitest';
import { mayHaveLostUnitSinceBoot } from '../../../../src/advice/next-boot/last-start/unit-changes.ts';
import { askNode, type Setup } from '../support/running-node.ts';

const inFolder = (name: string): string => `/etc/systemd/system/${name}`;
const changed = (...names: string[]): Setup => ({ changed: names.map(inFolder) });
const link = 'multi-user.target.wants/a.service';
const disabled = { 'a.service': { unitFileState: 'disabled' } };

it.each<[string, boolean, string[] | undefined, Setup]>([
  ['nothing new', false, ['a.service'], { files: { [inFolder('a.service')]: '' } }],
  ['a removed link', true, [link], {}],
  ['new links', false, [], changed(link, 'b.target.requires/a.service')],
  ['a new unit with a drop-in', false, [], changed('a.service', 'a.service.d/site.conf')],
  ['an edited unit', true, ['a.service'], changed('a.service')],
  ['a new drop-in', true, [], changed('a.service.d/site.conf')],
  ['a drop-in for all services', true, [], changed('service.d/site.conf')],
  ['a template', true, [], changed('a@.service')],
  ['a masked instance', true, [], changed('a@1.service')],
  ['a masked unit of a package', true, [], { ...changed('a.service'), files: { '/lib/systemd/system/a.service': '' } }],
  ['an edit of a disabled unit', false, ['a.service'], { ...changed('a.service'), units: disabled }],
  [
    'the same if the boot wants it',
    true,
    ['a.service'],
    { ...changed('a.service'), units: { ...disabled, 'multi-user.target': { wants: ['a.service'] } } },
  ],
  ['a drop-in of pacemaker', false, [], changed('pacemaker.service.d/site.conf')],
  [
    'an upgrade of muster',
    false,
    undefined,
    changed('muster.service', 'muster-a.target.wants', 'parked-by-muster@.target', 'a.service.d/50-muster.conf'),
  ],
  ['a changed folder of links without a note', true, undefined, changed('multi-user.target.wants')],
  ['a changed unit without a note', true, undefined, changed('a.service')],
])('%s may lose something: %s', async (_, mayLose, atBoot, setup) => {
  expect(await askNode(setup, node => mayHaveLostUnitSinceBoot(atBoot?.map(inFolder), 0, node))).toBe(mayLose);
});
