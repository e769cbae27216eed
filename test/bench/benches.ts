import type { Bench } from './bench.ts';
import { boot } from './benches/boot.ts';
import { chain } from './benches/chain.ts';
import { coldCheck } from './benches/cold-check.ts';
import { coldStart } from './benches/cold-start.ts';
import { online } from './benches/online.ts';
import { polled } from './benches/polled.ts';
import { reaction } from './benches/reaction.ts';
import { resources } from './benches/resources.ts';
import { running } from './benches/running.ts';
import { startup } from './benches/startup.ts';
import { target } from './benches/target.ts';
import { units } from './benches/units.ts';
import { waiting } from './benches/waiting.ts';

export const benches: readonly Bench[] = [
  startup,
  reaction,
  boot,
  target,
  coldStart,
  running,
  coldCheck,
  resources,
  online,
  waiting,
  units,
  chain,
  polled,
];
