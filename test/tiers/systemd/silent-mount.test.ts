import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../system/host/support/temporary-folder.ts';
import { entries } from '../full/support/dead-server.ts';

const program = new URL('../../../src/cli/main.ts', import.meta.url).pathname;
const server = new URL('../../support/fuse-server.ts', import.meta.url).pathname;

/** `silent` mounts a file system that answers nothing, and `serve` gives it a server. All of them end with this shell. */
const functions = `
node=$1
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
silent() {
  mkdir -p "$1"
  exec {fuse}<>/dev/fuse
  mount -i -t fuse -o fd=$fuse,rootmode=40000,user_id=0,group_id=0 silent "$1"
}
serve() {
  silent "$1"
  "$node" '${server}' "$1.dead" "$2" 3<&$fuse &
  stat "$1/file" >/dev/null
}`;

/** Runs `muster check` with mounts and a network of its own. In the entries, `~` stands for the folder of the script. */
function check(script: string, prerequisites: readonly string[]): string {
  const folder = temporaryFolder();
  const text = prerequisites.join('').replaceAll('~', folder);
  writeFileSync(join(folder, 'muster.yaml'), `version: 1\nprerequisites:\n${text}`);
  const muster = [
    process.execPath,
    program,
    'check',
    '--config',
    'muster.yaml',
    ...(text.match(/(?<=^ +)\w+/gm) ?? []),
  ];
  const shell = ['bash', '-ec', `${functions}\n${script}\n"$@"`, 'bash', ...muster];
  const { status, stdout, stderr, error } = spawnSync('unshare', ['--mount', '--net', ...shell], {
    cwd: folder,
    encoding: 'utf8',
    timeout: 60_000,
  });
  expect([error, status], stdout + stderr).toEqual([undefined, 1]);
  return stdout.replaceAll(/\n +/g, ' ');
}

test('paths that hang on many mounts hold up neither the others nor the exit', () => {
  const mounts = `
    for number in {0..19}; do silent silent$number; done
    serve healthy "$PWD/silent0"
    serve unkillable; touch unkillable.dead
    ln -s silent1 link`;
  const output = check(mounts, [
    entries(20, 'mount#: { path: ~/silent#/file }'),
    entries(20, 'same#: { path: ~/unkillable/file# }'),
    entries(20, 'linked#: { path: ~/link/file# }'),
    entries(20, 'across#: { path: ~/healthy/link/file# }'),
    '  socket: { unix: ~/silent2/socket }\n',
    '  here: { path: /etc }\n',
    '  healthy: { path: ~/healthy/file }\n',
    '  room: { space: ~/healthy, free: 10% }\n',
  ]);
  expect(output.match(/^unknown .* did not answer within 5s/gm), output).toHaveLength(80);
  expect(output).toMatch(/^unknown +socket .* no answer/m);
  expect(output.match(/(?<=^met +)\w+/gm)?.toSorted()).toEqual(['healthy', 'here', 'room']);
});

test('names and a folder of programs that hang hold up no name of /etc/hosts, and no other program', () => {
  const silentServers = `
    ip link set lo up
    read -r < <(exec "$node" -e "dgram.createSocket('udp4').bind(53, '127.0.0.1', () => console.log(String(process.pid)))")
    trap "kill $REPLY" EXIT
    printf 'nameserver 127.0.0.1\\noptions timeout:30\\n' >resolv.conf
    echo '127.0.0.7 known.test' >hosts
    echo 'hosts: files dns' >nsswitch.conf
    for file in resolv.conf hosts nsswitch.conf; do mount --bind $file /etc/$file; done
    silent /usr/local/sbin`;
  const output = check(silentServers, [
    entries(20, 'name#: { resolve: name#.test }'),
    '  known: { resolve: known.test, to: 127.0.0.7 }\n',
    '  web: { http: "http://known.test:81/" }\n',
    '  lost: { http: "http://lost.test/" }\n',
    '  program: { command: [/bin/true] }\n',
  ]);
  expect(output.match(/^\w+ +name\d+ .*the name server does not answer/gm), output).toHaveLength(20);
  expect(output).toMatch(/ lost .*no answer/);
  expect(output).toMatch(/ web .*connection refused/);
  expect(output.match(/(?<=^met +)\w+/gm)?.toSorted()).toEqual(['known', 'program']);
});
