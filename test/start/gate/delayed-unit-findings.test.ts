import { expect, test, vi } from 'vitest';
import type { EmitRunEvent } from '../../../src/start/events/run-event.ts';
import { reportParkedUnits } from '../../../src/start/gate/delayed-unit-findings.ts';
import { afterBoot, lateBy, reportOf, waitsForData } from '../gate/support/boot.ts';

const optional = 'version: 1\nprerequisites: { data: { path: /srv/data, required: false, timeout: 20s } }\n';

test.each([
  { when: 'right after parking', file: waitsForData(), time: 91_000, warns: true },
  { when: 'long after that', file: waitsForData(), time: 200_000, warns: false },
  { when: 'while the boot waits', file: waitsForData(), time: 60_000, warns: false },
  { when: 'right after it was given up', file: optional, time: 20_500, warns: true },
  { when: 'long after it was given up', file: optional, time: 60_000, warns: false },
])('a prerequisite is met $when, so muster names the units after the boot: $warns', async ({ file, time, warns }) => {
  const node = await lateBy(time, { file, enabled: [afterBoot] });
  await node.run('up');
  expect((await reportOf(node)).includes(`a unit that waited with the boot: ${afterBoot.name}`)).toBe(warns);
});

test('without a unit after the boot there is no such warning', async () => {
  const node = await lateBy(91_000);
  await node.run('up');
  expect(await reportOf(node)).not.toContain('met-after-boot');
});

test("the note on parked units leaves out muster's own", () => {
  const emit = vi.fn<EmitRunEvent>();
  const units = ['muster-catch-up.service', 'app.service'];
  reportParkedUnits(
    { emit },
    units.map(unit => ({ unit, role: 'follows', isLate: false })),
  );
  expect(emit.mock.calls).toMatchObject([
    [{ finding: { message: expect.stringMatching(/^app\.service must start/) } }],
  ]);
});
