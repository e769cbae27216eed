import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

import { Box } from '../lab/box.ts';

/** `ring` is 10.77.0.0/24, and the two storage networks are 10.9.0.0/24 and 10.9.1.0/24. */
export const networks = ['ring', 'san0', 'san1'] as const;
export type Network = (typeof networks)[number];

const ownAddresses = { ring: '10.77.0.1/24', san0: '10.9.0.1/24', san1: '10.9.1.1/24' };
const root = '/run/box/tree';

export interface Server {
  readonly hasEnded: boolean;
  /** What it has written to stderr. */
  readonly output: string;
  kill(): Promise<void>;
}

/**
 * All of a lab that is outside its nodes: the switches, qemu and the servers. It lies in a box, whose network has no way
 * out. Its programs are those of the tree, and its /run is in memory.
 */
export class Outside {
  readonly #box: Box;

  private constructor(box: Box) {
    this.#box = box;
  }

  static async open(tree: string): Promise<Outside> {
    const box = await Box.open([{ source: tree, target: root }]);
    const switches = networks.map(
      // Without an address of its own, a bridge takes another one whenever a cable is cut.
      (name, index) =>
        `ip link add ${name} address 02:00:00:00:00:0${index} up type bridge; ip address add ${ownAddresses[name]} dev ${name}`,
    );
    const mounts = [
      // Only /srv stays writable, for the NFS server, which exports nothing from memory.
      `mount --bind ${root}/srv ${root}/srv; mount -o remount,bind,ro ${root}`,
      `mount -t tmpfs tmpfs ${root}/run`,
      ...['dev', 'proc', 'sys', 'tmp'].map(folder => `mount --rbind /${folder} ${root}/${folder}`),
    ];
    await box.runChecked(['sh', '-ec', [...mounts, ...switches].join('\n')]).catch(async (error: unknown) => {
      await box.close();
      throw error;
    });
    return new Outside(box);
  }

  /** Where this process finds a path of the programs. */
  path(path: string): string {
    return this.#box.path(`${root}${path}`);
  }

  /** Throws unless the exit code is 0. */
  run(argv: readonly string[]): Promise<string> {
    return this.#box.runChecked(['chroot', root, ...argv]);
  }

  /** The program runs until it is killed, or the box is closed. */
  async start(argv: readonly string[]): Promise<Server> {
    const [program = '', ...args] = this.#box.argv(['chroot', root, 'sh', '-c', 'echo $$; exec "$@"', 'sh', ...argv]);
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    const ended = once(child, 'exit');
    const server = {
      hasEnded: false,
      output: '',
      kill: async (): Promise<void> => {
        if (!server.hasEnded) await this.#box.run(['kill', '-KILL', pid]);
        await ended;
      },
    };
    child.once('exit', () => (server.hasEnded = true));
    child.stderr.on('data', (data: Buffer) => (server.output += data.toString()));
    const [pid] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
    return server;
  }

  close(): Promise<void> {
    return this.#box.close();
  }
}
