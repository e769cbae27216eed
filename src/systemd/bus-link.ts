export type { Patience } from './systemd.ts';
