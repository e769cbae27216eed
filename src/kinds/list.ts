/**
 * Exports each kind of prerequisite under its key in muster.yaml, such as `tcp`. A new kind needs one line here. Its
 * own file must also predict whether it is met after a reboot, with the helpers in reboot/.
 *
 * Add it to findings/programs.ts if `muster plan` should warn that a program it runs is not installed. Add it to
 * findings/circular.ts if it could wait for something that only the running cluster provides.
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
