import { expect, test } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { findServicesRequesting, readNestedRequests } from '../../../src/advice/file/nested-requests.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { plainService } from '../../support/unit-details.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { config, files, node } from '../support/node.ts';

const dropIn = '/etc/systemd/system/db.service.d/web.conf';
const script = '/opt/db/hook';

async function findRequestsForWeb(lines: string, scriptText = '', type = 'forking'): Promise<string[]> {
  const systemd = fakeSystemd(
    node({ 'db.service': { dropInPaths: [dropIn], service: plainService({ type }) }, 'web.service': {} }),
  );
  const facts = createNodeFacts(config('services: [corosync, pacemaker, db, web]'), {
    systemd,
    files: files({ [dropIn]: `[Service]\n${lines}\n`, [script]: scriptText }),
  });
  return findServicesRequesting('web.service', await readNestedRequests(facts, createVirtualClock()), facts);
}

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
  [`ExecStartPost=ip netns exec blue sh -c 'systemctl restart web'`, true],
  ['ExecStartPost=flock /run/lock/docker systemctl restart web', true],
  ['ExecStartPost=/usr/bin/docker exec db systemctl restart web', false],
  ['ExecStartPost=ssh peer systemctl restart web', false],
  ['ExecStartPost=systemd-run --on-active=300 systemctl restart web', false],
  [`ExecStartPost=sh -c 'systemctl restart web &'`, false],
  [`ExecStartPost=sh -c 'systemctl restart web & wait'`, true],
  [`ExecStartPost=sh -c 'wait; systemctl restart web &'`, false],
  [`ExecStartPost=sh -c 'systemctl start other | logger -t web'`, false],
  ['ExecStopPost=systemctl restart web', true],
  ['ExecStop=systemctl stop web', false],
])('a service with %j requests web: %s', async (lines, doesRequest) => {
  expect(await findRequestsForWeb(lines)).toEqual(doesRequest ? ['db.service'] : []);
});

test.each([
  ['systemctl restart web', true],
  ['for unit in cache web; do\n  systemctl reload "$unit"\ndone', true],
  ['systemctl restart "$FRONT"', true],
  ['service web restart', true],
  ['/etc/init.d/web restart', true],
  ['/etc/rc.d/init.d/web reload', true],
  ['sh -e /etc/init.d/web restart', true],
  ['retry 3 /usr/sbin/service web restart', true],
  ['ssh peer service web restart', false],
  ['/etc/init.d/web status', false],
  ['invoke-rc.d --quiet web reload', true],
  ['case $1 in\n  up) systemctl start web ;;\nesac', true],
  ['case $1 in\n  up) ;;\n  down) systemctl restart web ;;\nesac', false],
  ['unused() { systemctl restart web; }', false],
  ['# systemctl restart web\necho systemctl restart web', false],
  ['(sleep 5; systemctl restart web; logger done) &', false],
  ['later() { systemctl restart web; }\nlater >/dev/null 2>&1 &', false],
])('a script with %j requests web: %s', async (text, doesRequest) => {
  const requests = await findRequestsForWeb(`Environment=FRONT=web\nExecStartPost=/bin/sh ${script} up`, text);
  expect(requests).toEqual(doesRequest ? ['db.service'] : []);
});

test('nothing waits for a script in the background', async () => {
  expect(await findRequestsForWeb(`ExecStart=/bin/sh -c 'sh ${script} &'`, 'systemctl restart web')).toEqual([]);
});

test.each([
  ['simple', '', false],
  ['simple', 'ExecStartPost=/bin/wait-for-port', true],
  ['oneshot', '', true],
])('the main program of a %s service with %j delays its start: %s', async (type, more, doesDelay) => {
  const requests = await findRequestsForWeb(`ExecStart=/bin/sh ${script}\n${more}`, 'systemctl restart web', type);
  expect(requests).toEqual(doesDelay ? ['db.service'] : []);
});

test('a long script does not hide the request of the next line', async () => {
  const lines = `ExecStart=/bin/sh ${script}\nExecStartPost=systemctl restart web`;
  expect(await findRequestsForWeb(lines, 'true\n'.repeat(6000))).toEqual(['db.service']);
});

test.each([
  [{ wants: ['hook.service'], after: ['hook.service'] }, ['db.service']],
  [{ wants: ['hook.service'] }, []],
])('the request of a hook counts for a service with %j: %j', async (links, requesters) => {
  const units = { 'db.service': links, 'hook.service': { dropInPaths: [dropIn] }, 'web.service': {} };
  const facts = createNodeFacts(config('services: [corosync, pacemaker, db, web]'), {
    systemd: fakeSystemd(node(units)),
    files: files({ [dropIn]: '[Service]\nExecStartPre=systemctl restart web\n' }),
  });
  const requests = await readNestedRequests(facts, createVirtualClock());
  expect(await findServicesRequesting('web.service', requests, facts)).toEqual(requesters);
});

test.each([
  ['no file', undefined, true],
  ['the unit file', dropIn, false],
  ['the script', script, false],
])('whether the requests are complete if reading fails for %s', async (_, unreadable, isComplete) => {
  const readable = files({ [dropIn]: `[Service]\nExecStartPre=/bin/sh ${script}\n`, [script]: 'true' });
  const facts = createNodeFacts(config('services: [corosync, pacemaker, db]'), {
    systemd: fakeSystemd(node({ 'db.service': { dropInPaths: [dropIn] } })),
    files: {
      ...readable,
      read: (path, ...rest) => (path === unreadable ? Promise.reject(new Error('EIO')) : readable.read(path, ...rest)),
    },
  });
  expect((await readNestedRequests(facts, createVirtualClock())).isComplete).toBe(isComplete);
});
