/** Lets the real TypeScript of muster read and write the tree in which the script runs. */
import { generateDropInsOffline } from '../../../../src/commands/install/drop-ins.ts';
import { hostFiles } from '../../../../src/system/host/files/files.ts';
import { fallbackUnit } from '../../../../src/system/muster-units.ts';
import type { FileSystemPort } from '../../../../src/system/ports.ts';
import { fakeSystemd, type FakeSystemd } from '../../../advice/support/fake-systemd.ts';
import { config, files } from '../../../advice/support/node.ts';
import type { Machine } from './machine.ts';
import { sysinitId } from './scenes.ts';

export function filesOf(node: Machine): FileSystemPort {
  return {
    ...files({}),
    read: path => hostFiles.read(node.root + path),
    type: path => hostFiles.type(node.root + path),
    list: path => hostFiles.list(node.root + path),
    entry: path => hostFiles.entry(node.root + path),
    write: (path, text) => Promise.resolve(node.write(path, text)),
    remove: path => hostFiles.remove(node.root + path),
  };
}

export function portsOf(node: Machine): { readonly files: FileSystemPort; readonly systemd: FakeSystemd } {
  return { files: filesOf(node), systemd: fakeSystemd({ 'sysinit.target': { invocationId: sysinitId } }) };
}

/** Gives the script the environment of the drop-in that muster writes for this prerequisites file. */
export function configure(node: Machine, file: string, unit: string = fallbackUnit): void {
  const dropIn = generateDropInsOffline(config(file), []).find(dropIn => dropIn.unit === unit);
  for (const line of dropIn?.lines ?? []) {
    // systemd ends an assignment at a blank, unless it stands in quotes.
    const [, name, value = ''] = /^Environment="(\w+)=(.*)"$/.exec(line) ?? /^Environment=(\w+)=(\S*)/.exec(line) ?? [];
    if (name !== undefined) node.environment[name] = value;
  }
}
