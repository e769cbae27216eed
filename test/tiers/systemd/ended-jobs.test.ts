/** systemd 239 sends no PropertiesChanged if a job leaves its unit as it was. Here a relay drops that signal. */
import { expect, it, onTestFinished } from 'vitest';
import { connectSystemd } from '../../../src/system/systemd/dbus/client.ts';
import { openRealWorld } from '../../system/systemd/support/real-world.ts';
import { openSlowBus } from '../../system/systemd/support/slow-bus.ts';
import { jobOf, watch } from '../../system/systemd/support/steps.ts';

it.each(['cancelled', 'skipped'])('a watch sees the end of a %s start by JobRemoved alone', async end => {
  const world = await openRealWorld();
  onTestFinished(() => world.close());
  await world.write({ name: 'first.service', type: 'oneshot', starts: [{ ends: 'never' }] });
  const text = '[Unit]\nAfter=first.service\nConditionPathExists=/absent\n[Service]\nExecStart=/bin/true\n';
  await world.manager.writeUnit('second.service', text);
  await world.daemonReload();
  const first = await jobOf(world, 'first.service');
  const second = await jobOf(world, 'second.service');

  const isChange = (signal: Buffer): boolean => signal.includes('PropertiesChanged');
  const relay = await openSlowBus(world.manager.busAddress, { signals: 0, answers: 0 }, isChange);
  onTestFinished(() => relay.close());
  const systemd = connectSystemd({ bus: 'user', address: relay.address });
  onTestFinished(() => systemd.close());
  const watcher = watch({ ...world, systemd }, 'second.service');
  await watcher.until(({ job }) => job?.id === second.id);

  await world.systemd.cancel(end === 'cancelled' ? second.id : first.id);
  expect(await watcher.until(({ job }) => job === undefined)).toMatchObject({ activeState: 'inactive' });
});
