import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { nodeName } from '../lab/cluster-files.ts';
import { poll } from '../lab/poll.ts';
import type { RunOptions, RunResult } from '../lab/run.ts';
import { environment, SystemdNode } from '../lab/systemd-node.ts';
import type { UnitFacts } from '../lab/unit-facts.ts';
import { Agent } from './agent.ts';
import { networks, type Network, type Outside, type Server } from './outside.ts';

/** For what hangs. An emulated processor on a busy machine is some twenty times slower than a real one. */
export const vmTimeoutMs = 900_000;

export interface Disk {
  /** The node sees it as /dev/disk/by-id/virtio-NAME. */
  readonly name: string;
  readonly file: string;
}

/**
 * With -icount, the clock of a busy guest counts its instructions. So a slow or loaded host causes no timeout in the
 * guest, and fires no watchdog.
 */
const processor = ['-accel', 'tcg', '-icount', 'shift=0', '-cpu', 'qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt'];

/** The options after `quiet` save time. With random addresses, qemu would translate each program anew. */
const kernelLine =
  'root=/dev/vda rw console=ttyS0 net.ifnames=0 quiet norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests nowatchdog lsm=capability';

const withoutStorage = ['multipath=off', 'systemd.mask=iscsid.service'];

/** One machine of a lab, with Debian's kernel. Its times are milliseconds since its own boot. */
export class VmNode extends SystemdNode {
  readonly name: string;
  /** Besides its own. A change counts from the next `boot`. */
  readonly disks: Disk[] = [];
  readonly #number: number;
  readonly #outside: Outside;
  #qemu: Server | undefined;
  #agent: Agent | undefined;

  constructor(outside: Outside, number: number) {
    super();
    this.name = nodeName(number);
    this.#number = number;
    this.#outside = outside;
  }

  /** Its system disk, as a path outside the nodes. */
  get disk(): string {
    return `/run/${this.name}.qcow2`;
  }

  /** Powers the node on. Resolves when it takes commands, long before the boot is complete. */
  async boot({ cmdline = [] }: { readonly cmdline?: readonly string[] } = {}): Promise<void> {
    if (this.isRunning) throw new Error(`${this.name} runs already`);
    const qemu = await this.#outside.start(this.#qemuArguments(cmdline));
    this.#qemu = qemu;
    this.#agent = await poll(`qemu of ${this.name} listens`, vmTimeoutMs, () => {
      if (qemu.hasEnded) throw new Error(`${this.name} did not boot: ${qemu.output}`);
      return Agent.open(this.#outside.path(`/run/${this.name}.agent`)).catch(() => undefined);
    });
    await this.#untilAnswering();
  }

  get isRunning(): boolean {
    return this.#qemu?.hasEnded === false;
  }

  /** The end of what the node has written to its console. */
  async console(): Promise<string> {
    return (await readFile(this.#outside.path(`/run/${this.name}.console`), 'utf8').catch(() => '')).slice(-4_000);
  }

  async exec(argv: readonly string[], { input, timeout = 0 }: RunOptions = {}): Promise<RunResult> {
    const pid = await this.#start(argv, input);
    return await this.#runningAgent().resultOf(pid, Math.max(timeout, vmTimeoutMs));
  }

  /** Runs a script that ends at the first error. One script costs far less than many commands. */
  async sh(script: string): Promise<string> {
    return await this.execChecked(['bash', '-ec', script]);
  }

  /** Waits until a shell condition holds in the node. It looks seldom, because each look costs the host a second. */
  async until(condition: string): Promise<void> {
    await this.sh(`until ${condition}; do sleep 4; done`);
  }

  async muster(args: readonly string[], options?: RunOptions): Promise<RunResult> {
    return await this.exec(['muster', ...args], options);
  }

  async write(path: string, text: string, mode = 0o644): Promise<void> {
    const script = `mkdir -p ${dirname(path)} && cat >${path} && chmod ${mode.toString(8)} ${path}`;
    await this.execChecked(['sh', '-c', script], { input: text });
  }

  async read(path: string): Promise<string> {
    return await this.execChecked(['cat', path]);
  }

  async now(): Promise<number> {
    return Number.parseFloat(await this.read('/proc/uptime')) * 1_000;
  }

  async waitForUnit(name: string, state = 'active'): Promise<UnitFacts> {
    await this.until(`[ "$(systemctl show --value -p ActiveState ${name})" = ${state} ]`);
    return await this.unit(name);
  }

  async poweroff(): Promise<void> {
    await this.#start(['systemctl', '--no-block', '--job-mode=replace-irreversibly', 'start', 'poweroff.target']);
    await this.waitForOff();
  }

  /** Pulls the plug. What the node has not written to its disk is lost. */
  async crash(): Promise<void> {
    await this.#qemu?.kill();
  }

  /**
   * Runs a script that makes the node reset or be reset. qemu ends at a reset, so that no test talks to the wrong boot.
   * The node is off when this resolves.
   */
  async resetBy(script: string): Promise<void> {
    await this.#start(['bash', '-ec', script]);
    await this.waitForOff();
  }

  async waitForOff(): Promise<void> {
    await poll(`${this.name} is off`, vmTimeoutMs, () => !this.isRunning, 200);
  }

  /** The switch drops the node's packets, and the carrier stays. */
  async cut(...names: readonly Network[]): Promise<void> {
    for (const name of names) await this.#outside.run(['ip', 'link', 'set', `${this.name}-${name}`, 'nomaster']);
  }

  async heal(...names: readonly Network[]): Promise<void> {
    for (const name of names) await this.#outside.run(['ip', 'link', 'set', `${this.name}-${name}`, 'master', name]);
  }

  /** Boots a node that is off without its cluster and its storage, lets `work` change it, and powers it off again. */
  async change(work: () => Promise<unknown>): Promise<void> {
    await this.boot({ cmdline: ['systemd.unit=basic.target', 'systemd.wants=dbus.service', ...withoutStorage] });
    await this.waitForUnit('dbus.service');
    await work();
    await this.sh('sync');
    await this.crash();
  }

  /** Keeps the disk of a node that is off, or that has just synced it. */
  async save(name: string): Promise<void> {
    await this.#outside.run(['cp', '--sparse=always', this.disk, `${this.disk}.${name}`]);
  }

  /** Cuts the power, plugs in all cables, and brings back a disk of `save`. */
  async restore(name: string): Promise<void> {
    await this.crash();
    await this.heal(...networks);
    await this.#outside.run(['cp', '--sparse=always', `${this.disk}.${name}`, this.disk]);
  }

  #start(argv: readonly string[], input?: string): Promise<number> {
    return this.#runningAgent().start(['env', '-i', ...environment, ...argv], input);
  }

  #runningAgent(): Agent {
    if (!this.#agent?.isOpen) throw new Error(`${this.name} is off`);
    return this.#agent;
  }

  async #untilAnswering(): Promise<void> {
    try {
      await poll(`${this.name} answers`, vmTimeoutMs, () => this.#runningAgent().isAnswering());
    } catch (error) {
      throw new Error(`${this.name} did not boot:\n${this.#qemu?.output}\n${await this.console()}`, { cause: error });
    }
  }

  #qemuArguments(cmdline: readonly string[]): string[] {
    const { name } = this;
    const cables = networks.flatMap((network, index) => [
      ...['-netdev', `tap,id=${network},ifname=${name}-${network},script=no,downscript=no`],
      ...['-device', `virtio-net-pci,netdev=${network},mac=52:54:00:00:0${index}:0${this.#number},romfile=`],
    ]);
    const disks = this.disks.flatMap(disk => [
      ...['-drive', `file=${disk.file},if=none,id=${disk.name},format=raw,file.locking=off`],
      ...['-device', `virtio-blk-pci,drive=${disk.name},serial=${disk.name},share-rw=on`],
    ]);
    return [
      ...['qemu-system-x86_64', '-machine', 'q35', ...processor, '-m', '1024', '-nodefaults', '-display', 'none'],
      ...['-kernel', '/boot/vmlinux', '-initrd', '/boot/initrd', '-no-reboot', '-device', 'i6300esb'],
      ...['-append', [kernelLine, `systemd.hostname=${name}`, ...cmdline].join(' ')],
      ...[
        '-serial',
        `file:/run/${name}.console`,
        '-chardev',
        `socket,id=agent,path=/run/${name}.agent,server=on,wait=off`,
      ],
      ...['-device', 'virtio-serial-pci', '-device', 'virtserialport,chardev=agent,name=org.qemu.guest_agent.0'],
      ...['-drive', `file=${this.disk},if=none,id=root`, '-device', 'virtio-blk-pci,drive=root'],
      ...disks,
      ...cables,
    ];
  }
}
