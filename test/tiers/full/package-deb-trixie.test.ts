import { dpkg } from '../lab/support/package-manager.ts';
import { tellPackageStory } from '../lab/support/package-story.ts';

tellPackageStory('trixie', dpkg);
