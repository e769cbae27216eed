/** Lets netplan generate the files that it would give networkd and NetworkManager at the next boot. */
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { buildCommandWithEmptyRunDir, runForecastTool } from '../run-tool.ts';
import type { LinkSetupFailure } from './saved-settings.ts';

export const netplanFolder = '/etc/netplan';

interface NetplanOutput {
  /** Maps the path of each file to its text. */
  readonly texts: ReadonlyMap<string, string>;
  readonly refusal?: LinkSetupFailure;
}

const generators = ['/usr/libexec/netplan/generate', '/lib/netplan/generate'];

/**
 * Newer versions write the network files in a second program, `configure`. Since 1.1 a boot skips faulty definitions,
 * and the variable asks for the same.
 */
const script = String.raw`export NETPLAN_PARSER_IGNORE_ERRORS=1
if [ -x "$2" ]; then "$2"; else "$1"; fi >&2
for file in /run/systemd/network/* /run/NetworkManager/system-connections/*; do
  if [ -f "$file" ]; then printf '\0%s\n' "$file"; cat "$file"; fi
done`;

export function runNetplanGenerator(node: PrerequisiteForecastContext): Promise<NetplanOutput> {
  return node.cached('netplan', async () => {
    const types = await Promise.all(generators.map(path => node.ports.files.type(path)));
    const generator = generators[types.indexOf('file')];
    if (generator === undefined) return { texts: new Map() };

    const { exitCode, stdout, stderr } = await runForecastTool(
      buildCommandWithEmptyRunDir(script, generator, generator.replace(/generate$/, 'configure')),
      node,
    );
    const files = [...stdout.matchAll(/\0(.*)\n([^\0]*)/g)];
    const texts = new Map(files.map(([, path = '', text = '']) => [path, text]));
    const skipped = /due to parsing errors\. (.*)/.exec(stderr)?.[1];
    if (exitCode === 0 && skipped === undefined) return { texts };

    const error = skipped ?? stderr.split('\n').find(line => line.trim() !== '' && !line.includes('WARNING')) ?? '';
    return {
      texts,
      refusal: { reason: `netplan refuses its files: ${error}`, remedy: `correct that in ${netplanFolder}` },
    };
  });
}
