import { afterAll, beforeAll, describe, it } from 'vitest';
import { ends, expectEnd, unmet } from '../support/start-ends.ts';
import type { World } from '../support/world.ts';

/** `open` is called once. */
export function describeExpectedStarts(open: () => Promise<World>): void {
  describe('a start that was expected ends as any other', () => {
    let world: World;
    beforeAll(async () => {
      world = await open();
      await world.write(...ends.flatMap(({ units }) => units));
      await world.daemonReload();
      world.systemd.expectStarts(ends.map(({ units }) => units[0]!.name));
    });
    afterAll(() => world.close());

    it.each(ends)('$title', end => expectEnd(world, end));

    it('after a loss of the bus, too', async () => {
      await world.loseBus();
      await world.restoreBus();
      await expectEnd(
        world,
        ends.find(({ units }) => units[0] === unmet)!,
      );
    });
  });
}
