import { testPackageLifecycle } from '../../lab/support/packages/package-lifecycle.ts';
import { dpkg } from '../../lab/support/packages/package-manager.ts';

testPackageLifecycle('bullseye', dpkg);
