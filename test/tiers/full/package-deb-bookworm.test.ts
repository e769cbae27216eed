import { dpkg } from '../lab/support/package-manager.ts';
import { testPackageLifecycle } from '../lab/support/package-story.ts';

testPackageLifecycle('bookworm', dpkg);
