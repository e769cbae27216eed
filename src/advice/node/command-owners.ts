/** Finds programs that muster would run as root although another user can change them. */
import type { Config } from '../../config/config.ts';
import { findUnsafePermissions } from '../../config/load/trusted-file.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { revealSecretSettings } from '../../prerequisites/shared/secrets.ts';
import { listLeafSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import { programSearchPath } from '../../system/ports.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/** These programs run what their arguments name, with the same rights. */
const runsArgument = /(^|\/)((ba|da|k|z)?sh|python[\d.]*|perl|ruby|node|env|timeout|nice|nohup)$/;
/** These programs run their arguments as another user. */
const changesUser = /(^|\/)(runuser|su|sudo|setpriv)$/;

const asOwner = 'or run it as its owner, as in `command: [runuser, -u, USER, --, PROGRAM]`';

export function checkCommandsWritableByOthers(node: NodeFacts): Promise<Finding[]> {
  return flatMapAsync(listConditions(node.config), ({ owner, spec }) =>
    flatMapAsync(listLeafSpecs(spec), async ({ kind, settings }): Promise<Finding[]> => {
      if (kind !== 'command') return [];
      const [program, ...args] = revealSecretSettings(settings).command;
      const shown = settings.command.join(' ');
      for (const path of [await resolveProgram(program, node), ...findScripts(program, args)]) {
        const distrust = await findUnsafePermissions(path, node.files);
        if (distrust === undefined) continue;
        // The arguments of a private file appear in no output.
        const isSecret = args.length > 0 && !path.endsWith(program) && !shown.includes(path);
        const { message, remedy } = isSecret ? secretScript : distrust;
        const fact = `the command of ${owner} runs as root, but ${message}`;
        return [{ code: 'command-untrusted', severity: 'warning', message: fact, remedy: `${remedy}; ${asOwner}` }];
      }
      return [];
    }),
  );
}

const secretScript = { message: 'another user can change its script', remedy: 'give it and its folders to root' };

function listConditions({ prerequisites, services }: Config): { owner: string; spec: ConditionSpec }[] {
  return [
    ...prerequisites.map(({ name, spec }) => ({ owner: `prerequisite ${name}`, spec })),
    ...services.flatMap(({ unit, ready }) => (ready ? [{ owner: `service ${unit}`, spec: ready }] : [])),
  ];
}

async function resolveProgram(program: string, { files }: NodeFacts): Promise<string> {
  if (program.includes('/')) return program;
  const paths = programSearchPath.map(folder => `${folder}/${program}`);
  const types = await Promise.all(paths.map(path => files.type(path)));
  return paths[types.indexOf('file')] ?? '/';
}

/** Returns the script that an interpreter or a wrapper such as `timeout` runs, if its arguments name one. */
function findScripts(program: string, args: readonly string[]): string[] {
  if (!runsArgument.test(program)) return [];
  const first = args.flatMap(word => word.trim().split(/\s+/, 1)).findIndex(isProgram);
  const next = args[first]?.trim().split(/\s+/, 1)[0];
  if (next === undefined || changesUser.test(next)) return [];
  return [...(next.startsWith('/') ? [next] : []), ...findScripts(next, args.slice(first + 1))];
}

function isProgram(word: string): boolean {
  return word.startsWith('/') || runsArgument.test(word) || changesUser.test(word);
}
