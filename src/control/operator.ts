export type { Call as Operator } from '../cli/call.ts';
