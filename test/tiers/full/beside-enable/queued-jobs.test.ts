import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { queuedJobLives } from '../../lab/support/beside-enable/events/queued-jobs.ts';

compareBesideEnable(queuedJobLives);
