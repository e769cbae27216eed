/**
 * Runs on a node, between muster and D-Bus: interrupting-relay.ts METHOD UNIT COMMAND. It holds muster's first such call
 * back until the shell command has ended.
 */
import { execSync } from 'node:child_process';
import { connect, createServer } from 'node:net';

const [method = '', unit = '', command = ''] = process.argv.slice(2);
let hasRun = false;

const server = createServer(muster => {
  const bus = connect('/run/dbus/system_bus_socket');
  bus.pipe(muster);
  muster.on('error', () => bus.destroy());
  muster.on('end', () => bus.end());
  muster.on('data', (bytes: Buffer) => {
    if (!hasRun && bytes.includes(`\0${method}\0`) && bytes.includes(`\0${unit}\0`)) {
      hasRun = true;
      execSync(command);
      // The call of a muster that the command has killed must not arrive.
      if (command.includes('KILL')) return;
    }
    bus.write(bytes);
  });
});
server.listen({ fd: 3 });
