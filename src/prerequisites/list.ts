/**
 * Exports each kind of prerequisite under its key in muster.yaml, such as `tcp`. To add a kind:
 *
 * 1. Write a file like src/prerequisites/kinds/storage/space.ts, and export it here.
 * 2. Give it a row in src/advice/next-boot/prerequisites/forecast-by-kind.ts, which predicts
 *    whether it is met after a reboot. The type check fails without that row.
 * 3. If it runs a program that may not be installed, add it to src/advice/node/programs.ts.
 * 4. If it could wait for something that only the running cluster provides, add it to
 *    src/advice/file/circular-waits.ts.
 */
export { addressKind as address } from './kinds/network/address.ts';
export { allKind as all } from './kinds/combinations/all.ts';
export { anyKind as any } from './kinds/combinations/any.ts';
export { atLeastKind as atLeast } from './kinds/combinations/at-least.ts';
export { clockKind as clock } from './kinds/local/clock.ts';
export { commandKind as command } from './kinds/local/command.ts';
export { corosyncConfigKind as 'corosync-config' } from './kinds/cluster/corosync-config.ts';
export { dbusKind as dbus } from './kinds/local/dbus.ts';
export { deviceKind as device } from './kinds/storage/device.ts';
export { httpKind as http } from './kinds/network/http.ts';
export { iscsiKind as iscsi } from './kinds/storage/iscsi.ts';
export { linkKind as link } from './kinds/network/link.ts';
export { mountKind as mount } from './kinds/storage/mount.ts';
export { notKind as not } from './kinds/combinations/not.ts';
export { pathKind as path } from './kinds/storage/path.ts';
export { peersKind as peers } from './kinds/cluster/peers.ts';
export { pingKind as ping } from './kinds/network/ping.ts';
export { resolveKind as resolve } from './kinds/network/resolve.ts';
export { resourceKind as resource } from './kinds/cluster/resource.ts';
export { routeKind as route } from './kinds/network/route.ts';
export { sbdKind as sbd } from './kinds/cluster/sbd.ts';
export { spaceKind as space } from './kinds/storage/space.ts';
export { tcpKind as tcp } from './kinds/network/tcp.ts';
export { unitKind as unit } from './kinds/local/unit.ts';
export { unixKind as unix } from './kinds/network/unix.ts';
