import { requireOutput, type RunOptions, type RunResult } from './run.ts';
import { parseUnitFacts, unitFactsArguments, type UnitFacts } from './unit-facts.ts';

/** That of an administrator's shell. */
export const environment = [
  'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  'HOME=/root',
  'LANG=C.UTF-8',
];

/** What a test asks of a running node, be it a container or a virtual machine. */
export abstract class SystemdNode {
  /** Runs argv in the running node, as root. */
  abstract exec(argv: readonly string[], options?: RunOptions): Promise<RunResult>;

  abstract muster(args: readonly string[], options?: RunOptions): Promise<RunResult>;

  /** As `exec`, but throws unless the exit code is 0; resolves with what it wrote to stdout. */
  async execChecked(argv: readonly string[], options?: RunOptions): Promise<string> {
    return requireOutput(argv, await this.exec(argv, options));
  }

  async systemctl(...args: string[]): Promise<string> {
    return await this.execChecked(['systemctl', ...args], { timeout: 120_000 });
  }

  /** What systemd knows of some units, in the order asked. */
  async units(...names: string[]): Promise<UnitFacts[]> {
    return parseUnitFacts(await this.execChecked(['systemctl', 'show', ...unitFactsArguments, ...names]));
  }

  async unit(name: string): Promise<UnitFacts> {
    const [facts] = await this.units(name);
    if (facts === undefined) throw new Error(`systemctl shows nothing for ${name}`);
    return facts;
  }

  /** The messages of a unit in this boot, or of the whole boot; times are seconds on the monotonic clock. */
  async journal(unit?: string): Promise<string> {
    const selection = unit === undefined ? [] : ['--unit', unit];
    return await this.execChecked(['journalctl', '--boot', '--no-pager', '--output=short-monotonic', ...selection]);
  }
}
