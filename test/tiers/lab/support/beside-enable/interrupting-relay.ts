/**
 * Runs on a node, between muster and D-Bus: interrupting-relay.ts call|reply|call-then-kill|drop METHOD UNIT_PREFIX COMMAND.
 * It holds muster's first such call, or the reply to it, back until the shell command has ended. With `call-then-kill`,
 * muster is killed before it hears of the command or of the reply. With `drop`, the call never arrives.
 */
import { exec, execSync } from 'node:child_process';
import { connect, createServer } from 'node:net';

const [held = '', method = '', unit = '', command = ''] = process.argv.slice(2);
let hasRun = false;

const server = createServer(muster => {
  const bus = connect('/run/dbus/system_bus_socket');
  bus.pipe(muster);
  muster.on('error', () => bus.destroy());
  muster.on('end', () => bus.end());
  muster.on('data', (bytes: Buffer) => {
    const isAwaited = !hasRun && bytes.includes(`\0${method}\0`) && bytes.includes(`\0${unit}`);
    hasRun ||= isAwaited;
    if (isAwaited && held === 'reply') {
      bus.unpipe(muster);
      exec(command, () => bus.pipe(muster));
    } else if (isAwaited && held === 'call-then-kill') {
      bus.unpipe(muster);
      execSync(command);
      bus.write(bytes, () => execSync('systemctl kill --kill-who=main -s KILL muster'));
      return;
    } else if (isAwaited) {
      execSync(command);
      // The call of a muster that the command has killed must not arrive.
      if (held === 'drop' || command.includes('KILL')) return;
    }
    bus.write(bytes);
  });
});
server.listen({ fd: 3 });
