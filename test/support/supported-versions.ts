import type { VirtualCommands } from '../harnesses/simulation/commands.ts';

/** As on Debian 13. */
const versions = {
  'systemctl --version': 'systemd 257 (257.13-1~deb13u1)\n+PAM\n',
  'corosync -v': "Corosync Cluster Engine, version '3.1.9'\n",
  'crm_mon --version': 'Pacemaker 3.0.0\n',
};

/** Lets the programs that muster needs say their versions. */
export function stubSupportedVersions(commands: VirtualCommands): void {
  for (const [argv, stdout] of Object.entries(versions)) commands.answer(argv.split(' '), { stdout });
}
