import { expect, test } from 'vitest';
import { node } from '../cli/support/node.ts';

async function warningsWith(path: string): Promise<string[]> {
  const one = node({ file: 'version: 1\n' });
  one.world.host.files.put(`/etc/muster/${path}`, { text: 'prerequisites: [iscsid]\n' });
  const { findings } = JSON.parse((await one.run('check', '--format', 'json')).out) as {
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
