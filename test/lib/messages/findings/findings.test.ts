import { expect, test } from 'vitest';
import { configFileFindings } from '../../../../src/lib/messages/findings/config-file.ts';
import { findingCatalogue } from '../../../../src/lib/messages/findings/findings.ts';
import { nextBootFindings } from '../../../../src/lib/messages/findings/next-boot.ts';
import { nodeSetupFindings } from '../../../../src/lib/messages/findings/node-setup.ts';
import { runFindings } from '../../../../src/lib/messages/findings/run.ts';
import { runningClusterFindings } from '../../../../src/lib/messages/findings/running-cluster.ts';

test('each code is defined in exactly one topic', () => {
  const topics = [configFileFindings, nextBootFindings, nodeSetupFindings, runFindings, runningClusterFindings];
  const codes = topics.flatMap(topic => Object.keys(topic));
  expect(codes.toSorted()).toEqual(Object.keys(findingCatalogue).toSorted());
});
