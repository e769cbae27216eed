/** A node whose time and files a test changes between two questions. */
import { createNextBootContext, type NextBootContext } from '../../../src/advice/next-boot/context.ts';
import { emptyFileSystem } from '../../../src/commands/rehearse/fake-checks.ts';
import { createRejoinGuard } from '../../../src/start/rejoin/crash-records.ts';
import type { FileEntry, FileSystemPort, Ports } from '../../../src/system/ports.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { fakeSystemd, type FakeUnit } from './fake-systemd.ts';
import { config } from './node.ts';

export class ChangingNode {
  now = 1000;
  file = '';
  cmap = '';
  readonly units: Record<string, FakeUnit> = {
    'corosync.service': { activeState: 'active' },
    'pacemaker.service': { activeState: 'active' },
  };
  readonly written = new Map<string, { readonly text: string; readonly mode?: number | undefined }>();
  readonly host = createVirtualHost({ otherCommands: () => ({ stdout: this.cmap }) });
  readonly #entries = new Map<string, FileEntry>();

  readonly files: FileSystemPort = {
    ...emptyFileSystem,
    read: path => Promise.resolve(this.written.get(path)?.text),
    write: (path, text, mode) => Promise.resolve(void this.written.set(path, { text, mode })),
    entry: path => Promise.resolve(this.#entries.get(path)),
    type: path => Promise.resolve(this.#entries.get(path)?.type),
    realPath: path => Promise.resolve(this.#entries.get(path)?.target),
  };

  get ports(): Ports {
    const clock = { ...this.host.clock, now: () => this.now, wallTime: () => new Date(this.now) };
    const systemd = { ...createVirtualSystemd(this.host.clock), ...fakeSystemd(this.units) };
    return { ...this.host, clock, systemd, files: this.files };
  }

  /** Creates or changes a file, which takes a millisecond. */
  touch(path: string, entry: Partial<FileEntry> = {}): void {
    this.now++;
    this.#entries.set(path, {
      type: 'file',
      owner: 0,
      mode: 0o644,
      target: undefined,
      modifiedAt: 0,
      changedAt: this.now,
      ...entry,
    });
  }

  bootNode(isThorough = false): Promise<NextBootContext> {
    const { ports } = this;
    const guard = createRejoinGuard({ ...ports, bootId: 'next', rejoin: config().rejoin });
    const { signal } = new AbortController();
    return createNextBootContext({
      config: config(this.file),
      ports,
      guard,
      signal,
      isThorough,
      lastBootRun: () => Promise.resolve(undefined),
    });
  }
}
