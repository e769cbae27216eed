import { describe, expect, it } from 'vitest';
import {
  extractUdevNamingRules,
  extractUncheckedFstabEntries,
  stripCommentsAndWhitespace,
  stripHarmlessEnvironmentVariables,
  stripHarmlessUnitSettings,
  stripScriptComments,
} from '../../../../src/advice/next-boot/last-start/unchecked-lines.ts';

const words = (text: string): string[] => text.split(/\s+/);

it.each([
  [' # a\r\n; b\n\n\tc \t d \r\ne # f', 'c d\ne # f'],
  ['a\u00a0', 'a\u00a0'],
  ['a \\\n\nb', 'a \\\n\nb'],
  ['# a \\\n\nb', 'b'],
])('%j without its layout is %j', (text, part) => {
  expect(stripCommentsAndWhitespace(text)).toBe(part);
});

it('only comments and empty lines of a script do not count', () => {
  expect(stripScriptComments('#!/bin/sh\r\n  # a\n\n  b \\\n# c\n;;\n')).toBe('#!/bin/sh\r\n  b \\\n# c\n;;');
});

it('only the rules of udev that give names count', () => {
  expect(extractUdevNamingRules('NAME="a"\nMODE="0600"\nNAME:="b"\nSYMLINK+="c"')).toBe(
    'NAME="a"\nNAME:="b"\nSYMLINK+="c"',
  );
});

describe('a unit', () => {
  it.each(
    words(`After Before Wants PartOf WantedBy RequiredBy OnFailure Restart KillMode ExecStop ExecStopPost ExecReload
      Description Documentation RestartSec TimeoutStopSec KillSignal LimitCORE OOMScoreAdjust SyslogIdentifier
      SyslogFacility SyslogLevel LogLevelMax LogRateLimitIntervalSec LogRateLimitBurst MemoryAccounting TasksAccounting
      IOAccounting IPAccounting IOWeight`),
  )('may change %s', key => {
    expect(stripHarmlessUnitSettings(`[Unit]\n[Install]\n[Service]\n${key}=1\n${key} = 2`)).toBe('');
  });

  it.each([
    ...words('LimitAS=4194304 LimitNOFILE=100 TasksMax=100 TimeoutStartSec=100 CPUAccounting=yes CPUWeight=1 Nice=-5'),
    ...words('StartLimitBurst=1 User=a ExecStart=/a Environment=After=1 restart=no RestartMode=direct [service] [Unit'),
    '[Unit] After=dbus.service',
    'Restart=no \\\nRestartSec=1',
    'Description=a \\\n[Service]',
  ])('is not checked with %j', line => {
    expect(stripHarmlessUnitSettings(`[Service]\n${line}`)).toBe(line);
  });

  it.each(words('Requires BindsTo Conflicts ConditionHost AssertHost DefaultDependencies'))('has %s in [Unit]', key => {
    expect(stripHarmlessUnitSettings(`[Unit]\n${key}=a\n[Service]\n${key}=b`)).toBe(`${key}=a\n[Service]${key}=b`);
  });

  it('has changed if it loses a heading', () => {
    expect(stripHarmlessUnitSettings('User=a\n[Unit]\nUser=a')).toBe('[]User=a\n[Unit]User=a');
  });
});

it.each([
  ...words(`COROSYNC_OPTIONS="-p" PCMK_debug='yes' PCMK_logfile=/a PCMK_trace_files=a PCMK_blackbox=no`).map(line => [
    line,
    '',
  ]),
  ...words(`PCMK_ipc_type=a MY_PCMK_debug=1 PCMK_debug="yes PCMK_debug='yes PCMK_debug=a\\ PCMK_debug=é`).map(line => [
    line,
    line,
  ]),
])('the unchecked part of the variable %s is %j', (line, part) => {
  expect(stripHarmlessEnvironmentVariables(line)).toBe(part);
});

describe('/etc/fstab', () => {
  const partOf = (text: string) => extractUncheckedFstabEntries(text, new Set(['data.mount']));

  it.each([
    ' # a\n\r\n',
    '/dev/a\t/srv  xfs nofail 0 2 # backup\r',
    '/dev/a /etc/a xfs noauto',
    '/dev/a /variable xfs nofail 0',
    '/dev/a /optional xfs nofail,x-systemd.wanted-by=a.service',
    '/dev/a none swap sw',
    '/dev/a swap swap sw',
    'nas:/a /srv nfs defaults',
    'tmpfs /srv tmpfs size=1M',
    '/a /data none bind',
  ])('may gain %j', line => {
    expect(partOf(line)).toBe('');
  });

  it.each([
    ...words(
      '/ /etc/corosync /usr/local /opt /var /var/lib/pacemaker /var/log /var/log/corosync /var/log/cluster /var/log/pacemaker',
    ).map(path => `tmpfs ${path} tmpfs nofail`),
    '/dev/a /srv xfs defaults',
    '/dev/a /data xfs nofail',
    '/dev/a /data xfs noauto',
    '/dev/a /etc/a xfs noauto,x-systemd.automount',
    '/dev/a /srv xfs x-systemd.wanted-by=a.service',
    '/dev/a /srv xfs nofail,x-systemd.required-by=a.service',
    '/dev/a /srv xfs nofail,x-systemd.before=a.service',
    'tmpfs /srv tmpfs x-systemd.requires=a.service',
    'tmpfs srv tmpfs defaults',
    'tmpfs /srv tmpfs size=1M, mode=1',
    '/dev/a /srv xfs nofail\r',
    '/dev/a /srv xfs\u00a0nofail',
    '/dev/a /srv xfs nofail 0 0 0',
    'EOF',
  ])('is not checked with %j', line => {
    expect(partOf(line)).not.toBe('');
  });

  it('may be sorted, but its options count', () => {
    const [first, second] = ['/dev/a /a xfs rw\n', '/dev/b /b xfs rw\n'];
    expect(partOf(first + second)).toBe(partOf(second + first));
    expect(partOf(first)).not.toBe(partOf(first.replace('rw', 'ro')));
  });
});
