import { expect, it } from 'vitest';
import { buildSandboxedCommand } from '../../../../src/advice/next-boot/resources/agent-sandbox.ts';

it('passes the command as arguments, which no shell reads', () => {
  const argv = buildSandboxedCommand(['agent', '$(word)']);
  expect(argv.toSpliced(-4, 1).join(' ')).toBe(
    'unshare --pid --fork --kill-child --mount-proc --propagation=slave --net --ipc sh -ec sh agent $(word)',
  );
});

it.each([
  ['tells its own failure from that of the agent', /^trap 'exit 125' EXIT\n[^]*\ntrap - EXIT\nsetpriv/],
  ['empties the folders that everybody may write', /in \/run \/tmp \/var\/tmp \/dev\/shm; do\n.*-t tmpfs/],
  ['hides the system log', '--bind /dev/null /dev/log'],
  ['protects the log files', 'remount,bind,ro /var/log'],
  ['gives up root', '--reuid=65534 --regid=65534 --clear-groups --no-new-privs'],
  ['keeps only the right to read', '--inh-caps=+dac_read_search --ambient-caps=+dac_read_search env'],
  ['lets test -r see that right', '--securebits=+no_setuid_fixup'],
  ['puts its stubs first', 'PATH="/run/bin:$PATH" "$@" >&2'],
  ['ends with muster', /trap '' PIPE; while .* echo; .* kill -KILL \$job\) &\nwait \$job$/],
])('%s', (_, part) => {
  expect(buildSandboxedCommand([]).at(-2)).toMatch(part);
});
