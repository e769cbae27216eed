export { failureOf } from './network.ts';
