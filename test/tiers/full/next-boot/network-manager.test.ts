import { harmful } from '../support/next-boot/harmful.ts';
import { harmless } from '../support/next-boot/harmless.ts';
import { testChanges } from '../support/next-boot/trial.ts';

testChanges('NetworkManager', harmful, harmless);
