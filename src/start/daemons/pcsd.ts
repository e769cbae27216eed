/** Checks whether pcsd is ready, by sending it an HTTP request. */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';
import { emptyDaemonEnvironment, readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { createNotReadyResult, type ReadinessCheck } from './readiness.ts';

export const pcsdSocketPath = '/run/pcsd.socket';
const defaultPort = 2224;
const timeout = 5000;

/**
 * pcsd is ready when it answers an HTTP request on its unix socket or, without one, on its TLS port. Even "not
 * authorised" counts. muster avoids `pcs status pcsd`, which reports a working pcsd as offline if pcs has no
 * known-hosts file.
 */
export function createPcsdReadinessCheck({ files, network }: Pick<Ports, 'files' | 'network'>): ReadinessCheck {
  const check: ReadinessCheck['check'] = async signal => {
    const hasSocket = (await files.type(pcsdSocketPath).catch(logError)) === 'socket';
    const target = hasSocket ? { socket: pcsdSocketPath } : await readEndpoint(files);
    const where = 'socket' in target ? pcsdSocketPath : `port ${target.tlsPort}`;
    const answer = await network.getLocal(target, '/remote/check_auth', timeout, signal);
    if ('reason' in answer) return createNotReadyResult(`pcsd does not answer on ${where}: ${answer.reason}`);
    if (answer.status >= 500) return createNotReadyResult(`pcsd answers on ${where} with HTTP status ${answer.status}`);
    return { status: 'met', reason: `answers on ${where}` };
  };

  return { every: 250, check };
}

/**
 * Returns the address and TLS port on which pcsd listens, from PCSD_BIND_ADDR and PCSD_PORT. muster needs them if pcsd
 * has no unix socket, as before pcs 0.11.
 */
async function readEndpoint(files: FileSystemPort): Promise<{ readonly tlsPort: number; readonly host: string }> {
  const { values } = await readDaemonEnvironmentFile('pcsd', files).catch(logErrorAndUse(emptyDaemonEnvironment));
  const [address = ''] = /^[\da-f.:]+(?=[,\s]|$)/i.exec(values.get('PCSD_BIND_ADDR')?.trim() ?? '') ?? [];
  const [port] = /^\d+/.exec(values.get('PCSD_PORT') ?? '') ?? [];
  return { tlsPort: Number(port ?? defaultPort), host: loopbackByWildcard[address] ?? address };
}

/**
 * Maps a wildcard address on which pcsd listens to the loopback address that muster connects to. `::` needs `::1`,
 * because pcsd then listens on IPv6 only.
 */
const loopbackByWildcard: Readonly<Record<string, string>> = { '': '127.0.0.1', '0.0.0.0': '127.0.0.1', '::': '::1' };
