import { expect, it } from 'vitest';
import {
  appendRemovalAdvice,
  combineForecasts,
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessConfigProved,
  forecastLossUnlessMetAtLastBoot,
  lostAfterReboot,
  metAfterReboot,
  setEffectIfUnmetNow,
  unknownAfterReboot,
  type PrerequisiteForecastContext,
} from '../../../../src/advice/next-boot/prerequisites/prerequisite-forecast.ts';

const loss = lostAfterReboot('made-by-hand', 'gone', 'mend');
const doubt = unknownAfterReboot('unclear');

it.each([
  [1, [loss, metAfterReboot], metAfterReboot],
  [2, [loss, metAfterReboot], loss],
  [1, [loss, doubt], doubt],
  [2, [doubt, loss], loss],
  [2, [metAfterReboot, doubt], doubt],
  [0, [], metAfterReboot],
])('at least %d of %j', (needed, parts, forecast) => {
  expect(combineForecasts(needed, parts)).toEqual(forecast);
});

it.each([
  ['met', '', 'returns returns returns'],
  ['met', '/a', 'unknown lost unknown'],
  ['met', etcSystemdUnitFolder, 'returns unknown returns'],
  ['late', '', 'unknown unknown unknown'],
  ['missed', '', 'unknown lost lost'],
  ['never', '', 'unknown lost lost'],
] as const)('the result %s of the last boot, and a change of %j', async (result, changed, expected) => {
  const lastBoot: PrerequisiteForecastContext['lastBoot'] = paths =>
    Promise.resolve(paths.includes(changed) ? 'changed' : result);
  const node = { lastBoot } as PrerequisiteForecastContext;
  const forecasts = await Promise.all([
    forecastFromLastBoot(node, '', ['/a']),
    forecastLossUnlessConfigProved(node, loss, ['/a']),
    forecastLossUnlessMetAtLastBoot(node, loss, ['/a']),
  ]);
  expect(forecasts.map(({ is }) => is).join(' ')).toBe(expected);
  expect(JSON.stringify(forecasts).includes('may have had help')).toBe(result === 'late');
});

it('a predicted loss does not depend on the current state', () => {
  expect([loss, doubt].map(forecast => setEffectIfUnmetNow(forecast, 'harmless'))).toEqual([
    loss,
    { ...doubt, ifUnmetNow: 'harmless' },
  ]);
});

it('offers to remove only what stands in the file', () => {
  expect(['', 'b'].map(toRemove => appendRemovalAdvice('a', { toRemove } as PrerequisiteForecastContext))).toEqual([
    'a',
    'a; or b',
  ]);
});
