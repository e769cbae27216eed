import { expect, test } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { findServicesRequesting } from '../../../src/advice/file/nested-requests.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { config, files, node } from '../support/node.ts';

const dropIn = '/etc/systemd/system/db.service.d/web.conf';

test.each([
  ['ExecStartPost=/bin/systemctl restart web', true],
  ['ExecStartPre=-systemctl start web.service', true],
  [`ExecStartPost=/bin/sh -c 'systemctl start other; systemctl reload "web"'`, true],
  [`ExecStartPost=/bin/sh -c 'systemctl start other && touch web'`, false],
  ['ExecStartPost=systemctl --no-block restart web', false],
  ['ExecStartPost=systemctl restart web\nExecStartPost=', false],
  ['ExecStartPost=/usr/bin/timeout 5 systemctl reload web', true],
  [`ExecStartPost=sh -e -c 'if systemctl -q is-enabled web; then systemctl restart web; fi'`, true],
  [`ExecStartPost=flock /run/x env A=b timeout -k 1 5 sh -c '(systemctl restart web)'`, true],
  ['ExecStartPost=flock /run/lock/docker systemctl restart web', true],
  ['ExecStartPost=/usr/bin/docker exec db systemctl restart web', false],
  ['ExecStartPost=ssh peer systemctl restart web', false],
  ['ExecStartPost=systemd-run --on-active=300 systemctl restart web', false],
  [`ExecStartPost=sh -c 'systemctl restart web &'`, false],
  [`ExecStartPost=sh -c 'systemctl start other | logger -t web'`, false],
  ['ExecStopPost=systemctl restart web', false],
])('a service with %j requests web: %s', async (lines, doesRequest) => {
  const systemd = fakeSystemd(node({ 'db.service': { dropInPaths: [dropIn] }, 'web.service': {} }));
  const facts = createNodeFacts(config('services: [corosync, pacemaker, db, web]'), {
    systemd,
    files: files({ [dropIn]: `[Service]\n${lines}\n` }),
  });
  expect(await findServicesRequesting('web.service', facts)).toEqual(doesRequest ? ['db.service'] : []);
});
