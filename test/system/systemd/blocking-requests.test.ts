import { expect, test } from 'vitest';
import { listUnitsAwaitedBy } from '../../../src/system/systemd/blocking-requests.ts';

test.each([
  ['systemctl start web', ['web.service']],
  ['/usr/bin/systemctl -q try-restart web.service data.mount', ['web.service', 'data.mount']],
  ['timeout 5 systemctl reload web', ['web.service']],
  ['systemctl --no-block restart web', []],
  ['systemctl stop web', []],
  ['systemctl is-active web', []],
  ['podman start web', []],
])('%s waits for %j', (command, units) => {
  expect(listUnitsAwaitedBy(command.split(' '))).toEqual(units);
});
