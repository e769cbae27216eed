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
export { clock } from './clock.ts';
export { all, any, atLeast, not } from './combinations.ts';
export { command } from './command.ts';
export { corosyncConfig as 'corosync-config' } from './corosync-config.ts';
export { dbus } from './dbus.ts';
export { device } from './device.ts';
export { http } from './http.ts';
export { iscsi } from './iscsi.ts';
export { address, link } from './links.ts';
export { mount } from './mount.ts';
export { tcp, unix } from './network.ts';
export { path } from './path.ts';
export { peers } from './peers.ts';
export { ping } from './ping.ts';
export { resolve } from './resolve.ts';
export { resource } from './resource.ts';
export { route } from './route.ts';
export { sbd } from './sbd.ts';
export { space } from './space.ts';
export { unit } from './unit.ts';
