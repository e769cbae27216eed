import { compareBesideEnable } from './support/beside-enable/compare.ts';
import { hangLives, lossLives } from './support/beside-enable/fallback-events.ts';

compareBesideEnable([...lossLives, ...hangLives]);
