/** The nodes have no console, so a pseudo-terminal takes its place and a file keeps what is written to it. */
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';

const attach =
  'tty >/run/console-tty; stty cols 80 rows 24; touch /dev/console; mount --bind "$(tty)" /dev/console; exec sleep infinity';
const unit = `[Unit]
DefaultDependencies=no
Before=muster.service sysinit.target
[Service]
Type=exec
ExecStart=script --quiet --flush --command '${attach}' /run/console-text
`;

export async function addConsole(node: LabNode): Promise<void> {
  await node.write('/etc/systemd/system/console.service', unit);
  await node.write('/etc/systemd/system/sysinit.target.d/console.conf', '[Unit]\nWants=console.service\n');
}

/** Without colours and cursor movements. */
export async function consoleText(node: LabNode): Promise<string> {
  return (await node.read('/run/console-text').catch(() => '')).replaceAll(/\u001b\[[\d;]*[a-zA-Z]/g, '');
}
