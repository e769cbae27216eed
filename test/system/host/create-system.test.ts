import { afterEach, expect, test, vi } from 'vitest';
import { createHostSystem } from '../../../src/system/host/create-system.ts';

afterEach(() => vi.unstubAllEnvs());

test('only a run on the user bus keeps its files in the XDG folders', () => {
  vi.stubEnv('XDG_STATE_HOME', '/home/ann/state');
  vi.stubEnv('XDG_RUNTIME_DIR', '/run/user/7');
  const system = createHostSystem('1.0.0');
  expect(system.folders('user')).toEqual({ runtime: '/run/user/7/muster', boots: '/home/ann/state/muster/boots' });
  expect(system.folders('system').runtime).toBe('/run/muster');
});

test('a run from a shell ignores an inherited NOTIFY_SOCKET', () => {
  vi.stubEnv('INVOCATION_ID', undefined);
  vi.stubEnv('NOTIFY_SOCKET', '/no/such/socket');
  expect(createHostSystem('1.0.0').notify).toBeUndefined();
});
