/**
 * Set-up of the unit tier: time there is virtual, so a real timer is a mistake. Tests of the adapters to the real
 * world are the exception.
 */
import { expect } from 'vitest';

const names = ['setTimeout', 'setInterval'] as const;
/** Files share a worker: those of the real world have to find what the one before took away. */
const saved = Symbol.for('muster: real timers');
const shared: typeof globalThis & { [saved]?: Record<string, unknown> } = globalThis;
const real = (shared[saved] ??= Object.fromEntries(names.map(name => [name, globalThis[name]])));
const mayWait = /\/test\/system\/(host|systemd\/dbus)\//.test(expect.getState().testPath ?? '');

for (const name of names) {
  Object.defineProperty(globalThis, name, {
    configurable: true,
    writable: true,
    value: mayWait
      ? real[name]
      : () => {
          throw new Error(`${name} in a unit test: time runs on the virtual clock there`);
        },
  });
}
