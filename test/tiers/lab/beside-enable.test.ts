import { commandLives } from './support/beside-enable/command-events.ts';
import { compareBesideEnable } from './support/beside-enable/compare.ts';

compareBesideEnable(commandLives);
