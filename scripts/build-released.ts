// Builds the .deb of each released version that the cache of the lab lacks: node scripts/build-released.ts
import { buildReleasedPackage, releasedVersions } from '../test/tiers/lab/support/released-packages.ts';

for (const version of releasedVersions) buildReleasedPackage(version);
