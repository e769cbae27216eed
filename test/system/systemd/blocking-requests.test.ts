import { expect, test } from 'vitest';
import { listUnitsAwaitedBy, listUnitsStartedBy } from '../../../src/system/systemd/blocking-requests.ts';

test.each([
  ['systemctl start web', ['web.service']],
  ['/usr/bin/systemctl -q try-restart web.service data.mount', ['web.service', 'data.mount']],
  ['systemctl enable --now web', ['web.service']],
  ['systemctl disable --now web', []],
  ['systemctl --job-mode=ignore-dependencies restart web', []],
  ['systemctl -H peer restart web', []],
  ['ssh peer systemctl restart web', []],
  ['systemctl --no-block restart web', []],
  ['systemctl stop web', []],
  ['systemctl is-active web', []],
  ['podman start web', []],
])('%s waits for %j', (command, units) => {
  expect(listUnitsAwaitedBy(command.split(' '))).toEqual(units);
});

test.each([
  ['systemctl restart web', ['web.service']],
  ['systemctl reload-or-restart web', ['web.service']],
  ['systemctl try-restart web', []],
  ['systemctl condrestart web', []],
  ['systemctl try-reload-or-restart web', []],
  ['systemctl reload web', []],
])('%s starts %j if that is down', (command, units) => {
  expect(listUnitsStartedBy(command.split(' '))).toEqual(units);
});
