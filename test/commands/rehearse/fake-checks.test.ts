import { expect, test } from 'vitest';
import { play } from './support/play.ts';

test('a link-local address is met beside its link', async () => {
  const { report } = await play('version: 1\nprerequisites: { a: { address: "fe80::1%eth1" }, b: { link: eth1 } }');
  expect(report.outcome).toBe('ready');
});

test('a name that must not resolve is met when all goes well', async () => {
  expect((await play('version: 1\nprerequisites: { a: { not: { resolve: x.example } } }')).exitCode).toBe(0);
});

test('`standby: leave` takes the node out of standby', async () => {
  const { report } = await play('version: 1\nstack: { standby: leave }', 'cluster: { standby: true }');
  expect([report.findings.map(({ code }) => code), report.cluster?.standby]).toEqual([['standby-left'], false]);
});
