import { expect, it } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { checkMinimumVersions, checkProgramsInstalled } from '../../../src/advice/node/programs.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { factsWith } from '../support/node-facts.ts';
import { config, files } from '../support/node.ts';

it.each([
  ['iscsi: any', ['iscsiadm']],
  ['clock: synchronised', ['timedatectl']],
  ['clock: synchronised, daemon: chrony', ['chronyc']],
  ['command: [/usr/sbin/ip, link]', []],
])('the prerequisite `%s` misses %j on a plain node', async (fields, missing) => {
  const found = await checkProgramsInstalled(factsWith({ file: `prerequisites: { it: { ${fields} } }` }));
  expect(found.map(({ message }) => message.split(' ')[0])).toEqual(missing);
});

it('a node without the packages of the cluster misses their programs', async () => {
  const found = await checkProgramsInstalled(createNodeFacts(config(), { systemd: fakeSystemd({}), files: files({}) }));
  expect(found.map(({ message }) => message.split(' ')[0])).toEqual(['crm_mon', 'corosync-quorumtool', 'corosync']);
});

it.each([
  ['systemd 243', 'Pacemaker 2.0.3', ['systemd 243']],
  ['systemd 244', 'Pacemaker 2.0.2', ['pacemaker 2.0.2']],
  ['', '', []],
])('of the versions "%s" and "%s", %j are too old', async (systemd, pacemaker, old) => {
  const commands = createVirtualCommands(createVirtualClock());
  commands.answer(['systemctl', '--version'], { stdout: `${systemd}\n` });
  commands.answer(['corosync', '-v'], { stdout: "Corosync Cluster Engine, version '2.4.5'\n" });
  commands.answer(['crm_mon', '--version'], { stdout: `${pacemaker}\n` });
  const facts = factsWith({ units: { 'muster.service': { loadState: 'not-found' } } });
  const found = await checkMinimumVersions(facts, commands, new AbortController().signal);
  expect(found.map(({ message }) => message.split(' ', 2).join(' '))).toEqual(old);
});
