import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { knownFailureCauses } from '../../../../src/advice/causes/diagnosis.ts';
import { addRemedyStepsToJson, parseRemedySteps } from '../../../../src/lib/messages/remedy-steps.ts';
import { shellQuote } from '../../../../src/lib/text/shell-quote.ts';

test.each<[string, string[][]]>([
  ['', []],
  ['muster up', [['', 'muster up']]],
  [
    'see why: systemctl status a; journalctl -b -u a; repair that; then: muster up',
    [['see why', 'systemctl status a', 'journalctl -b -u a'], ['repair that'], ['then', 'muster up']],
  ],
  ['look: grep "a; b" /etc/fstab | sort; fix it', [['look', 'grep "a; b" /etc/fstab | sort'], ['fix it']]],
  ["compare the node's file; then: muster up", [["compare the node's file"], ['then', 'muster up']]],
  ['add `a: muster up; b` (or: ls; so) to the file', [['add `a: muster up; b` (or: ls; so) to the file']]],
  ['muster.service keeps trying; muster starts it', [['muster.service keeps trying'], ['muster starts it']]],
  [
    'install the package; find out why; free some space',
    [['install the package'], ['find out why'], ['free some space']],
  ],
  [
    'a: crm_mon did not answer; needs-root: muster up starts it: run it, as root',
    [['a: crm_mon did not answer'], ['needs-root: muster up starts it: run it, as root']],
  ],
  ['compare: grep name: /etc/corosync/corosync.conf', [['compare', 'grep name: /etc/corosync/corosync.conf']]],
  ['restore it: install -m 600 BACKUP /x; kill PID', [['restore it', 'install -m 600 BACKUP /x', 'kill PID']]],
])('the steps of "%s"', (advice, steps) => {
  expect(parseRemedySteps(advice).map(({ text, commands }) => [text, ...commands])).toEqual(steps);
});

test.each(['/srv/my data', "/srv/it's; rm -r x", '/srv/$(id)'])('the name %s stays one word of its command', name => {
  const [step, ...others] = parseRemedySteps(`look: ls ${shellQuote(name)}`);
  expect([step?.commands.length, others]).toEqual([1, []]);
  const script = `ls() { printf %s "$1"; }; ${step?.commands[0] ?? ''}`;
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(name);
});

test('the commands of all causes are shell, and none is left among the words', () => {
  const steps = knownFailureCauses.flatMap(({ remedy }) => parseRemedySteps(remedy));
  const commands = steps.flatMap(step => step.commands);
  expect(commands.length).toBeGreaterThan(100);
  expect(
    steps.map(({ text }) => text).filter(text => /: \S+ [-/]| [|&]/.test(text.replaceAll(/`[^`]*`|\(.*\)/g, ''))),
  ).toEqual([]);
  execFileSync('bash', ['-n'], { input: commands.join('\n') });
});

test('JSON gains the steps beside each advice, but not in events', () => {
  const events = [{ advice: 'muster up' }];
  expect(addRemedyStepsToJson({ advice: 'muster up', findings: [{ remedy: 'wait' }], events })).toEqual({
    advice: 'muster up',
    steps: [{ text: '', commands: ['muster up'] }],
    findings: [{ remedy: 'wait', steps: [{ text: 'wait', commands: [] }] }],
    events,
  });
});
