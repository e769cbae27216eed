/** A node whose file server at /mnt/nas is dead from the boot on. A process that touches it cannot be killed. */
import { readFileSync } from 'node:fs';

export const serverReturns = 'rm /run/nas-is-dead';

export const serverFiles = {
  '/opt/fuse-server.mts': readFileSync(new URL('../../../support/fuse-server.ts', import.meta.url), 'utf8'),
  '/opt/mount-nas': `[ -e /dev/fuse ] || mknod /dev/fuse c 10 229
mkdir -p /mnt/nas
touch /run/nas-is-dead
exec 3<>/dev/fuse
mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 nas /mnt/nas
/opt/muster-src/bin/node /opt/fuse-server.mts /run/nas-is-dead &
`,
};

export const serverUnit = `[Unit]
Before=muster.service corosync.service
[Service]
Type=forking
ExecStart=/bin/sh -e /opt/mount-nas
[Install]
WantedBy=multi-user.target
`;

/** Returns `count` lines of a prerequisites file, with a number in the place of each `#`. */
export function entries(count: number, entry: string): string {
  return Array.from({ length: count }, (_, index) => `  ${entry.replaceAll('#', String(index))}\n`).join('');
}
