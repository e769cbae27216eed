import { expect, test } from 'vitest';
import { widthOf, wrapRemedy } from '../../../src/report/text/layout.ts';

const first = '  to do:   ';

test.each<[string, string, string]>([
  ['fits', 'try again: muster up', '  to do:   try again: muster up'],
  [
    'has a command that fits on a line of its own',
    'find out who masked it and why; to unmask it: systemctl unmask pacemaker; then: muster up',
    `  to do:   find out who masked it and
           why; to unmask it:
           systemctl unmask pacemaker;
           then: muster up`,
  ],
  [
    'has a command that is longer than a line',
    'restore the owner: chown -R hacluster:haclient /var/lib/pacemaker/cib; then: muster up',
    `  to do:   restore the owner: chown \\
           -R hacluster:haclient \\
           /var/lib/pacemaker/cib;
           then: muster up`,
  ],
  [
    'has a semicolon in quotes',
    'look for it: grep "a; b" /etc/fstab /etc/hosts | sort',
    `  to do:   look for it: grep "a; b" \\
           /etc/fstab /etc/hosts | \\
           sort`,
  ],
  [
    'has words after a colon',
    'add `provider: corosync_votequorum` on a line of its own to the file',
    `  to do:   add \`provider:
           corosync_votequorum\` on a
           line of its own to the file`,
  ],
  [
    'has no command',
    'take a longer text without any command in it, and look how it breaks',
    `  to do:   take a longer text without
           any command in it, and look
           how it breaks`,
  ],
])('a remedy that %s', (_, remedy, shown) => {
  const lines = wrapRemedy(first, remedy, 40);
  expect(lines.join('\n')).toBe(shown);
  expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(40);
});
