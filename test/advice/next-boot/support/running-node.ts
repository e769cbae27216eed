/** A running node that stands still, for questions about its next boot. */
import type { CheckOutcome } from '../../../../src/advice/next-boot/check-outcome.ts';
import {
  createNextBootContext,
  type NextBootContext,
  type NextBootInputs,
} from '../../../../src/advice/next-boot/context.ts';
import { forecastNextBoot } from '../../../../src/advice/next-boot/forecast.ts';
import { recordGoodStart } from '../../../../src/advice/next-boot/last-start/good-start.ts';
import { emptyFileSystem } from '../../../../src/commands/rehearse/fake-checks.ts';
import { describeConditionSpec } from '../../../../src/prerequisites/spec.ts';
import type { Report } from '../../../../src/report/json-report.ts';
import type { NextBootVerdict } from '../../../../src/report/next-boot-verdict.ts';
import { createRejoinGuard } from '../../../../src/start/rejoin/crash-records.ts';
import type { FileSystemPort, FileType, Ports } from '../../../../src/system/ports.ts';
import type { ScriptedAnswer, VirtualLink, VirtualRoute } from '../../../harnesses/simulation/commands.ts';
import { createVirtualHost } from '../../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../../harnesses/simulation/systemd.ts';
import { goodBoot } from '../../../report/support/runs.ts';
import { reportOf } from '../../../report/support/stream.ts';
import { fakeSystemd, type FakeUnit } from '../../support/fake-systemd.ts';
import { config as configOf } from '../../support/node.ts';

export interface Setup {
  /** The fields of the prerequisite `it`, or else the rest of a whole file. */
  readonly it?: string;
  readonly file?: string;
  readonly units?: Readonly<Record<string, FakeUnit>>;
  /** These are active, and linked into multi-user.target. */
  readonly enabled?: readonly string[];
  /** A path below /dev is a block device. */
  readonly files?: Readonly<Record<string, string>>;
  readonly realPaths?: Readonly<Record<string, string>>;
  /** Paths that have changed since the last boot and since corosync's start. */
  readonly changed?: readonly string[];
  /** By the beginning of the command line, or after `…` by a part of it. Any other command prints nothing. */
  readonly commands?: Readonly<Record<string, ScriptedAnswer>>;
  readonly links?: Readonly<Record<string, VirtualLink['addresses']>>;
  readonly routes?: readonly (VirtualRoute & { readonly protocol?: string })[];
  /** Servers and sockets that do not answer. */
  readonly silent?: readonly string[];
  readonly lastBoot?: 'met' | 'late' | 'skipped';
  /** How long the last boot has waited for each prerequisite. */
  readonly waitedMs?: number;
  readonly report?: Partial<Report>;
  /** Maps paths to the time of their last change, which counts from now. */
  readonly changeTimes?: Readonly<Record<string, number>>;
  readonly isDown?: boolean;
  readonly isQuick?: boolean;
  readonly symlinks?: Readonly<Record<string, string>>;
  readonly modes?: Readonly<Record<string, number>>;
  /** The address of every name. */
  readonly resolvesTo?: string;
  /** Takes what muster writes, so that a later question finds it. */
  readonly written?: Map<string, string>;
  /** True if muster notes a good start first. */
  readonly notes?: boolean;
}

export const up: FakeUnit = { activeState: 'active', subState: 'running' };

export const quorum = 'quorum {\nprovider: corosync_votequorum\n}\n';

const usualAnswers = {
  'ip -json link': { stdout: '[{ "address": "52:54:00:00:00:01" }]' },
  stat: { stdout: 'hacluster haclient' },
};

/** Its ring is the loopback address, so that only the prerequisites of a test decide. */
const usualFiles = {
  '/proc/sys/kernel/hostname': 'n1\n',
  '/etc/corosync/corosync.conf': `${quorum}nodelist {\nnode {\nname: n1\nring0_addr: 127.0.0.1\n}\n}\n`,
};

export async function forecastSetup(setup: Setup): Promise<NextBootVerdict & { readonly calls: readonly string[] }> {
  const { host, question } = await prepare(setup);
  const { nextBoot } = await host.clock.run(forecastNextBoot(question, 'verdict'));
  return { ...nextBoot, calls: host.commands.calls };
}

/** Asks one question instead of the whole forecast. */
export async function askNode<Answer>(setup: Setup, ask: (node: NextBootContext) => Promise<Answer>): Promise<Answer> {
  const { host, question } = await prepare(setup);
  return host.clock.run(createNextBootContext(question).then(ask));
}

/** Gives the status of one check, followed by its messages. */
export async function summarizeCheck(
  setup: Setup,
  check: (node: NextBootContext) => Promise<CheckOutcome>,
): Promise<string> {
  const { status, results } = await askNode(setup, check);
  const words = results.flatMap(result => {
    if ('doubt' in result) return result.doubt;
    return 'message' in result ? result.message : [];
  });
  return [status, ...words].join(': ');
}

/** Tests name `corosync -t` without the shell that keeps it from the logs. */
function withoutLogShell(argv: readonly string[]): readonly string[] {
  return argv.some(word => word.includes('to_stderr:')) ? argv.slice(argv.indexOf('--') + 1) : argv;
}

async function prepare(
  setup: Setup,
): Promise<{ host: ReturnType<typeof createVirtualHost>; question: NextBootInputs }> {
  const { commands = {}, links = {}, silent = [], lastBoot, isQuick = false } = setup;
  const config = configOf(setup.file ?? `prerequisites: { it: { ${setup.it ?? 'path: /'} } }`);
  const answerOf = (argv: readonly string[]): ScriptedAnswer =>
    [commands, usualAnswers]
      .flatMap(all => Object.entries<ScriptedAnswer>(all))
      .find(([words]) => isCalled(words, argv))?.[1] ?? {};
  const host = createVirtualHost({ otherCommands: answerOf });
  for (const [name, addresses = []] of Object.entries({ lo: ['127.0.0.1'], ...links }))
    host.links.set(name, { up: true, carrier: true, addresses });
  host.links.setRoutes(4, setup.routes ?? []);

  const connect: Ports['network']['connect'] = (target, timeout, signal) => {
    const name = 'path' in target ? target.path : `${target.host}:${target.port}`;
    host.network.set(name, silent.includes(name) ? 'silent' : 'open');
    return host.network.connect(target, timeout, signal);
  };
  const resolve = () => Promise.resolve({ answers: [setup.resolvesTo ?? '198.51.100.1'] });
  const still = fakeSystemd(unitsOf(setup));
  const systemd = { ...createVirtualSystemd(host.clock), ...still, details: still.unit as Ports['systemd']['details'] };
  const runCommand: Ports['commands']['run'] = (argv, options) => host.commands.run(withoutLogShell(argv), options);
  const ports = {
    ...host,
    commands: { ...host.commands, run: runCommand },
    systemd,
    files: filesOf(setup, host.clock.wallTime().getTime()),
    network: { ...host.network, connect, resolve },
  };

  const template = reportOf(goodBoot());
  const prerequisites = config.prerequisites.map(({ name, spec, required }) => ({
    ...template.prerequisites[0]!,
    name,
    required,
    kind: spec.kind,
    text: describeConditionSpec(spec),
    state: lastBoot === 'skipped' ? ('skipped' as const) : ('met' as const),
    waitedMs: lastBoot === 'late' ? 500_000 : (setup.waitedMs ?? 100),
  }));
  const run: Report | undefined = lastBoot && { ...template, prerequisites, ...setup.report };
  const guard = createRejoinGuard({ ...ports, bootId: 'next', rejoin: config.rejoin });
  const question = { config, ports, guard, isThorough: !isQuick, lastBootRun: () => Promise.resolve(run) };
  if (setup.notes) await recordGoodStart(config, ports, run);
  return { host, question: { ...question, signal: new AbortController().signal } };
}

function isCalled(words: string, argv: readonly string[]): boolean {
  return words.startsWith('…') ? argv.join(' ').includes(words.slice(1)) : argv.join(' ').startsWith(words);
}

/** Adds to the files, units and commands of a setup, and replaces its other fields. */
export function mergeSetups(base: Setup, more: Setup): Setup {
  const [files, units] = [
    { ...base.files, ...more.files },
    { ...base.units, ...more.units },
  ];
  return { ...base, ...more, files, units, commands: { ...base.commands, ...more.commands } };
}

/** The code of the first reason, or else the outcome. */
export async function forecastCode(setup: Setup): Promise<string> {
  const { reasons, outcome } = await forecastSetup(setup);
  return reasons[0]?.code ?? outcome;
}

function unitsOf({ units = {}, enabled = [], isDown }: Setup): Record<string, FakeUnit> {
  const all: Record<string, FakeUnit> = {
    'multi-user.target': { ...up, wants: enabled },
    'muster.service': { unitFileState: 'enabled' },
    'corosync.service': isDown ? {} : up,
    'pacemaker.service': isDown ? {} : up,
    ...Object.fromEntries(enabled.map(name => [name, { ...up, unitFileState: 'enabled' }])),
  };
  for (const [name, changes] of Object.entries(units)) all[name] = { ...all[name], ...changes };
  return all;
}

function filesOf(
  {
    files = {},
    realPaths = {},
    changed = [],
    enabled = [],
    modes = {},
    symlinks = {},
    changeTimes = {},
    written,
  }: Setup,
  now: number,
): FileSystemPort {
  const links = enabled.map(name => [`/etc/systemd/system/multi-user.target.wants/${name}`, ''] as const);
  const all = new Map(Object.entries({ ...usualFiles, ...Object.fromEntries(links), ...files }));
  for (const path of changed) if (!all.has(path)) all.set(path, '');
  const below = (folder: string): string[] => {
    const start = folder === '/' ? '/' : `${folder}/`;
    const paths = [...all.keys()].filter(path => path.startsWith(start));
    return [...new Set(paths.map(path => path.slice(start.length).split('/')[0] ?? ''))];
  };
  const typeOf = (path: string): FileType | undefined => {
    if (all.has(path)) return path.startsWith('/dev/') ? 'block' : 'file';
    return below(path).length > 0 ? 'directory' : undefined;
  };
  return {
    ...emptyFileSystem,
    read: path => Promise.resolve(all.get(path) ?? written?.get(path)),
    write: (path, text) => Promise.resolve(void written?.set(path, text)),
    remove: path => Promise.resolve(void written?.delete(path)),
    type: path => Promise.resolve(typeOf(path)),
    list: path => Promise.resolve(typeOf(path) === 'directory' ? below(path) : undefined),
    realPath: path => Promise.resolve(realPaths[path] ?? (typeOf(path) && path)),
    entry(path) {
      const type = path in symlinks ? 'symlink' : typeOf(path);
      const changedAt = changed.includes(path) ? Number.MAX_SAFE_INTEGER : now + (changeTimes[path] ?? -now);
      return Promise.resolve(
        type && { type, owner: 0, mode: modes[path] ?? 0o644, target: symlinks[path], modifiedAt: 0, changedAt },
      );
    },
  };
}
