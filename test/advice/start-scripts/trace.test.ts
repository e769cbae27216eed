import { expect, test } from 'vitest';
import { placesOn, scriptUnit, start } from './support/site.ts';

test.each([
  start,
  '/usr/bin/systemctl --no-block -q restart store corosync.service',
  'systemctl --job-mode replace start "pacemaker_remote"',
  'systemctl enable pacemaker --now',
  'systemctl start {corosync,pacemaker}.service',
  'pcs cluster start --all --wait=60',
  'pcs cluster start N1.example.org',
  'pcs cluster start $(hostname)',
  'pcs -u hacluster -p secret cluster start',
  'crm cluster start',
  'service corosync start',
  '/etc/init.d/pacemaker start',
  'rcpacemaker start',
  'for s in corosync pacemaker pcsd; do systemctl start $s; done',
  'ALL="corosync pacemaker"\nfor s in $ALL\ndo\n systemctl start "${s}.service"; done',
  'declare -a ALL=(\n corosync # it\'s first\n)\nfor s in "${ALL[@]}"; do systemctl start "$s"; done',
  'CTL=$(which systemctl)\n$CTL start ${UNIT:-pacemaker}',
  ': "${UNIT:=pacemaker}"\nsystemctl start $UNIT',
  'up() { local unit=$1; systemctl start "$unit"; }; up corosync',
  `function retry { n=$1; shift; for ((i=0; i<n; i++)); do "$@" && return; done; }; retry 3 ${start}`,
  `echo "it's late"\r\nsleep 1\r\n${start}\r`,
  `if ! sudo -u root timeout -k 5 60 ${start} >/dev/null 2>&1; then exit 1; fi`,
  `[[ -e /a && ( -e /b ) ]] || exit 1\nif x; then exit; else exit; fi\n(sleep 9; LANG=C nohup ${start}) &`,
  `out="$(${start} 2>&1)"`,
  `su - root -c '${start}'`,
  `flock -n /run/x -c "${start}"`,
  `cat <<-'END'\n it's\n\tEND\n${start}`,
  `case "$1" in\n stop) exit ;;\n start|restart) ${start} ;; esac`,
  'ALL+=(web); ALL+=(pacemaker); systemctl start "${ALL[@]}"',
  `\\${start}`,
  `for try in $UNSET ""; do ${start}; done`,
  `python3 -c 'import os; os.system("${start}")'`,
  `. /lib/lsb/init-functions; . /opt/missing; systemctl start missing; ${start}`,
  `until nc -z db 5432; do sleep 1; done; ${start} # at last`,
  `case $(hostname) in n1) ${start} ;; esac`,
  `case $1 in sta*) ${start} ;; esac`,
])('finds the start in the last line of %j', async script => {
  expect(await placesOn(scriptUnit(script))).toEqual([`/opt/old:${script.split('\n').length}`]);
});

test.each([
  `# ${start}\nsleep 1 # ; ${start}`,
  `echo ${start}; logger "failed; ${start}"; printf '$(${start})'`,
  `echo "first\n${start}\n"`,
  `cat <<END\n${start}\nEND`,
  `HINT="${start}"; log() { echo "$@"; }; log $HINT`,
  `unused() {\n${start}\n}`,
  `exit 0\n${start}`,
  `true ${start}`,
  `case $1 in start) : ;; *) ${start} ;; esac`,
  `ssh n2 ${start}; systemctl -H n2 start pacemaker; pcs cluster start n10`,
  'systemctl start pcsd corosync-qnetd pacemaker-exporter',
  'systemctl enable pacemaker; systemctl try-restart corosync; pcs cluster stop; crm resource start pacemaker',
  'for s in corosync; do systemctl status $s; done; for s in web; do systemctl start $s; done',
  `#!/usr/bin/perl\n${start}`,
  `command -v ${start}`,
  'UNIT=pacemaker; systemctl start "${UNIT/pacemaker/web}"',
])('finds none in %j', async script => {
  expect(await placesOn(scriptUnit(script))).toEqual([]);
});

test('names the first line of a continued command', async () => {
  expect(await placesOn(scriptUnit('sleep \\\n 1\nsystemctl \\\r\n start \\\n corosync'))).toEqual(['/opt/old:3']);
});

test.each([
  '/opt/next',
  '. /opt/next',
  'bash -e /opt/next -c x',
  'cd /opt && exec ./next',
  'DIR="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"; source "$DIR/next"',
  '${0%/*}/next',
  'PATH=$PATH:/opt; next',
])('follows %j', async script => {
  expect(await placesOn({ ...scriptUnit(script), '/opt/next': `\n${start}` })).toEqual(['/opt/next:2']);
});

test.each([
  ['calls itself', '/opt/old; /opt/old; /opt/old'],
  ['doubles a value', 'x=a; f() { x=$x$x$x$x; f; f; }; f'],
  ...['(', '"$(', '${a:-', '`', 'case ', 'for ', 'f() ', 'sudo ', '<<a\n', '>'].map(text => [
    `repeats ${text}`,
    text.repeat(20_000),
  ]),
])('gets through a script that %j', async (_, script) => {
  expect(await placesOn(scriptUnit(`${start}\n${script}`))).toEqual(['/opt/old:1']);
});
