import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { clusterRequestLives } from '../../lab/support/beside-enable/events/cluster-request.ts';
import { raceLives } from '../../lab/support/beside-enable/events/race.ts';

compareBesideEnable([...raceLives, ...clusterRequestLives]);
