/** Inner checks for the tests of `all`, `any`, `atLeast` and `not`. */
import { specOf } from './explain.ts';
import type { World } from './world.ts';

export const portal = (last: number) => specOf('tcp', { tcp: { host: `10.9.0.${last}`, port: 3260 } });

export const store = specOf('unit', { unit: 'store.service', state: 'active' });

export const flag = specOf('path', { path: '/run/flag', absent: false, type: undefined });

export const runs = { activeState: 'active', subState: 'running' } as const;

export const masked = { loadState: 'masked' } as const;

export const withUnitAndPortal =
  (unit: Parameters<World['systemd']['set']>[1], answer: 'open' | 'refused' | 'silent') => (world: World) => {
    world.systemd.failing = undefined;
    world.systemd.set('store.service', unit);
    world.network.set('10.9.0.1:3260', answer);
  };
