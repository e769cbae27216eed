/** Programs that are too old, by what they say about themselves. */
import type { Case } from './case.ts';

const notInstalled = { 'muster.service': { loadState: 'not-found', unitFileState: '', service: undefined } } as const;
const says = (stdout: string) => ({ stdout: `${stdout}\nand more\n` });
const start = 'not-at-boot note: muster.service is not installed';

function systemd(text: string, found: readonly string[]): Case {
  return {
    when: `muster is not installed yet, on ${text}`,
    units: notInstalled,
    commands: { 'systemctl --version': says(text) },
    found: [...found, start],
  };
}

export const versionCases: readonly Case[] = [
  systemd('systemd 239 (239-58.el8_6.8)', ['too-old error: systemd 239-58.el8_6.8 refuses … 239-61 on RHEL 8']),
  systemd('systemd 241 (241-7~deb10u8)', ['too-old error: systemd 241-7~deb10u8 refuses … 244']),
  systemd('systemd 239 (239-82.el8_10.2)', []),
  systemd('systemd 239', []),
  systemd('systemd 245 (245.4-4ubuntu3.24)', []),
  systemd('systemd 254 (v254.5-1.fc39)', []),
  {
    when: 'an old systemd has loaded the boot unit all the same',
    commands: { 'systemctl --version': says('systemd 241 (241-7~deb10u8)') },
    found: [],
  },
  {
    when: 'corosync and pacemaker are too old',
    commands: {
      'corosync -v': says("Corosync Cluster Engine, version '2.4.3'"),
      'crm_mon --version': says('Pacemaker 2.0.1'),
    },
    found: [
      'too-old error: pacemaker 2.0.1 is older than 2.0.3',
      'too-old warning: corosync 2.4.3 is older than 2.4.5',
    ],
  },
  {
    when: 'corosync and pacemaker are just new enough',
    commands: {
      'corosync -v': says("Corosync Cluster Engine, version '2.4.5.12-ge3d9'"),
      'crm_mon --version': says('Pacemaker 2.0.10'),
    },
    found: [],
  },
];
