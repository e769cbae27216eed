import { expect, it } from 'vitest';
import { checkUnexpandedShellSyntax } from '../../../../src/advice/file/text/literal-text.ts';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import { factsWith } from '../../support/node-facts.ts';

const fileWith = (fields: string): string => `prerequisites: { it: { ${fields} } }`;
const foundIn = (fields: string): Promise<Finding[]> =>
  checkUnexpandedShellSyntax(factsWith({ file: fileWith(fields) }));

it.each([
  ['[echo, nothing, "|", grep, -q, "a b"]', `[sh, -c, "echo nothing | grep -q 'a b'"]`],
  ['[ls, /a, ">/dev/null", "2>&1"]', '[sh, -c, "ls /a >/dev/null 2>&1"]'],
  ['[test, -e, /a, "&&", test, -e, /b]', '[sh, -c, "test -e /a && test -e /b"]'],
  ['[test, -e, "$HOME/.bashrc"]', String.raw`[sh, -c, "test -e \"$HOME/.bashrc\""]`],
  ['[test, -e, ~/.bashrc]', String.raw`[sh, -c, "test -e \"$HOME/.bashrc\""]`],
  ['[systemctl is-active a]', '[systemctl, is-active, a]'],
  ['[systemctl, is-active a]', '[systemctl, is-active, a]'],
  ['["multipath -ll | grep active"]', '[sh, -c, "multipath -ll | grep active"]'],
  ['[sh, -c, test, -e, /a]', '[sh, -c, "test -e /a"]'],
  ['[CMD, pg_isready]', '[pg_isready]'],
])('the command %s is to be written as %s', async (typed, meant) => {
  const remedy = `write \`command: ${meant}\``;
  expect(await foundIn(`command: ${typed}`)).toMatchObject([{ code: 'taken-literally', severity: 'warning', remedy }]);
  expect(await foundIn(`command: ${meant}`)).toEqual([]);
});

it.each([
  ['path: "/var/lib/${HOSTNAME}.ready"', 'a variable in path'],
  ['mount: "/srv/%H/data"', 'a placeholder in mount'],
  ['mount: /srv/a /srv/b', 'several paths in mount'],
  ['device: "/dev/mapper/<name>"', 'a placeholder in device'],
  ['not: { unix: "/run/{{ app }}.sock" }', 'a placeholder in unix'],
  ['link: $IFACE', 'a variable in link'],
  ['mount: /a, options: ["addr=$NAS"]', 'a variable in options'],
  ['path: /a, contains: $HOSTNAME', 'a variable in contains'],
  ['http: "http://${HOST}/up"', 'a variable in http'],
  ['http: "http://nas/{{node}}"', 'a placeholder in http'],
  ['http: "http://nas/", headers: { Key: "Bearer $TOKEN" }', 'a variable in headers'],
  ['command: [test, -e, $X]', 'a variable in command'],
  ['command: [grep, -q, $HOSTNAME, /etc/hosts]', 'a variable in command'],
  ['command: [ping, -c1, "%H"]', 'a placeholder in command'],
  ['command: [ping, -c1, <gateway>]', 'a placeholder in command'],
  ['command: [sh, -c, "ping {{ gateway }}"]', 'a placeholder in command'],
  ['unit: "10.9.0.1:3260"', 'an address in unit'],
])('`%s` has %s', async (fields, words) => {
  expect((await foundIn(fields)).map(({ message }) => message)).toEqual([expect.stringContaining(words)]);
});

it.each([
  'command: [sh, -c, "a | b $X"]',
  'command: [timeout, "5", /bin/bash, -ec, $X]',
  'command: [runuser, -l, db, -c, "~/check > /dev/null"]',
  'command: [ssh, nas, ls, $HOME, "|", wc]',
  'command: [awk, -F, "|", "$1 > 2 { print $NF }", /a]',
  'command: [awk, $NF, /a]',
  'command: [grep, -qE, "^(a|b)$", /a]',
  'command: [grep, -qF, "|", /a]',
  'command: [grep, -q, <nodes>, /a]',
  'command: [find, /a, -exec, test, -s, "{}", ";", -printf, "%p"]',
  'command: [stat, -c, "%U", /a]',
  'command: [date, "+%H"]',
  'command: [test, a, "<", b]',
  'command: [dpkg-query, -W, "-f=${Status}", a]',
  'command: [docker, inspect, -f, "{{.State.Running}}", a]',
  'command: [curl, -w, "%{http_code}", "http://a/b%20c/$metadata"]',
  'command: [psql, -c, "select 1 where 2 > $1"]',
  'command: [mysqladmin, "-pPa$sword", ping]',
  'http: "http://nas/a%2Fb/%7Bc%7D/$metadata?d=%3Ce%3E"',
  'path: /a, contains: "^<ok>$|^100%$"',
  'path: "/srv/My Files/a~"',
  'mount: /mnt/c$',
  'address: "fe80::1%ib0"',
  'space: /a, free: 10%',
  'unit: drbd@r0',
])('`%s` is left alone', async fields => {
  expect(await foundIn(fields)).toEqual([]);
});

it('leaves a path alone that exists under that very name', async () => {
  const facts = factsWith({ file: fileWith('path: /srv/$RECYCLE'), files: { '/srv/$RECYCLE': '' } });
  expect(await checkUnexpandedShellSyntax(facts)).toEqual([]);
});

it.each([
  ['command: [tool, zqx, "|", zqx]', true],
  ['http: "http://nas/zqx/$TOKEN"', true],
  ['path: /a, contains: $zqx', true],
  ['command: [mysqladmin -pzqx ping]', false],
  ['command: [tool, --password, zqx, "|", wc]', false],
  ['http: "http://a:zqx@nas/$NODE"', false],
])('finds `%s` and repeats no secret', async (fields, isPrivate) => {
  const { config } = parseConfig([{ file: 'f', text: `version: 1\n${fileWith(fields)}`, isPrivate }]);
  const found = config && (await checkUnexpandedShellSyntax({ ...factsWith({}), config }));
  expect(found).toHaveLength(1);
  expect(JSON.stringify(found)).not.toContain('zqx');
});
