import { expect, it } from 'vitest';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { watchCorosyncConf } from '../../../../src/prerequisites/shared/corosync/watch-config.ts';
import { createWorld } from '../../support/world.ts';

it('reports a write to corosync.conf only if the text has changed', async () => {
  const world = createWorld();
  let changes = 0;
  world.files.put(defaultCorosyncConfPath, { text: 'old' });
  watchCorosyncConf(world, () => void (changes += 1), new AbortController().signal);
  for (const text of ['old', 'new', 'new']) {
    world.files.put(defaultCorosyncConfPath, { text });
    await world.clock.advance(0);
  }
  expect(changes).toBe(1);
});
