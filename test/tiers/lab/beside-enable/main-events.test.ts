import { compareBesideEnable } from '../support/beside-enable/compare.ts';
import { commandLives } from '../support/beside-enable/events/command.ts';

compareBesideEnable(commandLives);
