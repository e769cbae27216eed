import { expect, test } from 'vitest';
import { retryAsDependency, runWithManualStartAllowed } from '../../../../src/start/gate/parking/manual-start.ts';
import { boot, follows } from '../support/boot.ts';

test('the drop-in lasts only for the request, even if that fails', async () => {
  const node = await boot({ units: [{ ...follows, refuseManualStart: true }] });
  const readDropIn = () => node.ports.files.read(`/run/systemd/system/${follows.name}.d/zz-muster.conf`);
  const failWithDropIn = async (): Promise<never> => {
    throw new Error(await readDropIn());
  };
  const failure = runWithManualStartAllowed([follows.name], failWithDropIn, node.ports).catch(String);
  await node.pass(1000);
  expect(await failure).toContain('RefuseManualStart=no');
  expect(await readDropIn()).toBeUndefined();
});

test.each([
  { unit: 'guests.service', error: 'OnlyByDependency', state: 'active' },
  { unit: 'guests.service', error: 'TransactionIsDestructive', state: 'inactive' },
  { unit: 'sbd_remote.service', error: 'OnlyByDependency', state: 'inactive' },
])('$unit is $state after the refusal $error', async ({ unit, error, state }) => {
  const node = await boot({ units: [{ name: unit }] });
  const refusal = { refused: { error, message: '' } };
  await Promise.all([
    retryAsDependency(unit, refusal, node.ports.systemd, new AbortController().signal),
    node.pass(1000),
  ]);
  expect(await node.ports.systemd.unit(unit)).toMatchObject({ activeState: state });
});
