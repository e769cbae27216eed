import { expect, test } from 'vitest';
import { configFileFindings } from '../../src/messages/finding-topics/config-file.ts';
import { nextBootFindings } from '../../src/messages/finding-topics/next-boot.ts';
import { nodeSetupFindings } from '../../src/messages/finding-topics/node-setup.ts';
import { runFindings } from '../../src/messages/finding-topics/run.ts';
import { runningClusterFindings } from '../../src/messages/finding-topics/running-cluster.ts';
import { findingCatalogue } from '../../src/messages/findings.ts';

test('each code is defined in exactly one topic', () => {
  const topics = [configFileFindings, nextBootFindings, nodeSetupFindings, runFindings, runningClusterFindings];
  const codes = topics.flatMap(topic => Object.keys(topic));
  expect(codes.toSorted()).toEqual(Object.keys(findingCatalogue).toSorted());
});
