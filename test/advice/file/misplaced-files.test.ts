import { expect, test } from 'vitest';
import { checkMisplacedConfigFiles } from '../../../src/advice/file/misplaced-files.ts';
import { defaultConfigPath } from '../../../src/config/load/load-config.ts';
import { node } from '../../commands/support/node.ts';
import { factsWith } from '../support/node-facts.ts';

async function warningsWith(path: string): Promise<string[]> {
  const machine = node({ file: 'version: 1\n' });
  machine.world.host.files.put(`/etc/muster/${path}`, { text: 'prerequisites: [iscsid]\n' });
  const { findings } = JSON.parse((await machine.run('check', '--format', 'json')).out) as {
    findings: { code: string; remedy: string }[];
  };
  return findings.flatMap(({ code, remedy }) => (code === 'file-ignored' ? remedy : []));
}

test.each([
  ['muster.yml', 'muster.yaml'],
  ['muster.conf', 'muster.yaml'],
  ['muster.d/x.conf', 'x.yaml'],
  ['muster.d/x', 'x.yaml'],
  ['muster.d/x.YAML', 'x.yaml'],
  ['muster.d/x.config', 'x.config.yaml'],
  ['conf.d/x.yaml', 'x.yaml'],
])('names %s', async (path, dropIn) => {
  const move = `mv -n /etc/muster/${path} /etc/muster/muster.d/${dropIn}`;
  expect(await warningsWith(path)).toEqual([expect.stringContaining(move)]);
});

test.each([
  'muster.yaml.dpkg-dist',
  'scenario.yaml',
  'muster.d/x.yml',
  'muster.d/x.yaml~',
  'muster.d/.x.swp',
  'muster.d/x.disabled',
  'muster.d/README',
])('is silent about %s', async path => expect(await warningsWith(path)).toEqual([]));

test.each([
  [defaultConfigPath, 5],
  ['/root/trial.yaml', 0],
])('of seven stray files, a run with %s names %d', async (source, count) => {
  const files = Object.fromEntries(Array.from({ length: 7 }, (_, i) => [`/etc/muster/muster.d/${i}.conf`, '']));
  const facts = factsWith({ files });
  expect(await checkMisplacedConfigFiles({ ...facts, config: { ...facts.config, sources: [source] } })).toHaveLength(
    count,
  );
});
