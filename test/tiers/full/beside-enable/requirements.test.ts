import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { stoppedRequirementLives } from '../../lab/support/beside-enable/events/stopped-requirement.ts';

compareBesideEnable(stoppedRequirementLives);
