import { compareBesideEnable } from '../support/beside-enable/compare.ts';
import { hangLives, lossLives } from '../support/beside-enable/events/fallback.ts';

compareBesideEnable([...lossLives, ...hangLives]);
