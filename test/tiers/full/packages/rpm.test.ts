import { testPackageLifecycle } from '../../lab/support/packages/package-lifecycle.ts';
import { rpm } from '../../lab/support/packages/package-manager.ts';

testPackageLifecycle('bookworm', rpm);
