export { unmetKernelCondition } from './why.ts';
