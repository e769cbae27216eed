/**
 * Exports each kind of prerequisite under its key in muster.yaml, such as `tcp`. To add a kind:
 *
 * 1. Write a file like src/kinds/space.ts, and export it here.
 * 2. Give it a row in src/outlook/forecast-by-kind.ts, which predicts
 *    whether it is met after a reboot. The type check fails without that row.
 * 3. If it runs a program that may not be installed, add it to src/checks/node/programs.ts.
 * 4. If it could wait for something that only the running cluster provides, add it to
 *    src/checks/file/circular.ts.
 */
export { addressKind as address } from './address.ts';
export { allKind as all } from './all.ts';
export { anyKind as any } from './any.ts';
export { atLeastKind as atLeast } from './at-least.ts';
export { clockKind as clock } from './clock.ts';
export { commandKind as command } from './command.ts';
export { corosyncConfigKind as 'corosync-config' } from './corosync-config.ts';
export { dbusKind as dbus } from './dbus.ts';
export { deviceKind as device } from './device.ts';
export { httpKind as http } from './http.ts';
export { iscsiKind as iscsi } from './iscsi.ts';
export { linkKind as link } from './links.ts';
export { mountKind as mount } from './mount.ts';
export { notKind as not } from './not.ts';
export { pathKind as path } from './path.ts';
export { peersKind as peers } from './peers.ts';
export { pingKind as ping } from './ping.ts';
export { resolveKind as resolve } from './resolve.ts';
export { resourceKind as resource } from './resource.ts';
export { routeKind as route } from './route.ts';
export { sbdKind as sbd } from './sbd.ts';
export { spaceKind as space } from './space.ts';
export { tcpKind as tcp } from './tcp.ts';
export { unitKind as unit } from './unit.ts';
export { unixKind as unix } from './unix.ts';
