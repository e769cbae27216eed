// Builds the .deb of each released version that the cache of the lab lacks: node scripts/release/build-earlier-releases.ts
import { buildReleasedPackage, releasedVersions } from '../../test/tiers/lab/support/packages/released-packages.ts';

for (const version of releasedVersions) buildReleasedPackage(version);
