/**
 * Exports each kind of prerequisite under its key in the prerequisites file. A new kind needs one line here. The kind's
 * own file predicts whether it is met again after a reboot, with the help of reboot/.
 *
 * `muster plan` can also warn that the program of a kind is missing (findings/programs.ts), or that only the cluster
 * provides what it waits for (findings/circular.ts).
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
