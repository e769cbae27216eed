import { mkdir, writeFile } from 'node:fs/promises';

import { poll } from '../lab/poll.ts';
import type { Outside, Server } from './outside.ts';

/** Exports one share by NFS 4, with the file `.exported` in it. Resolves when it serves. */
export async function startNfsServer(outside: Outside, share = 'export'): Promise<Server> {
  await mkdir(outside.path('/run/recovery'), { recursive: true });
  await writeFile(outside.path('/srv/.exported'), '');
  const conf = `
    NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; Allow_Set_Io_Flusher_Fail = true; }
    NFSv4 { Graceless = true; RecoveryRoot = /run/recovery; }
    NFS_KRB5 { Active_krb5 = false; }
    EXPORT { Export_Id = 1; Path = /srv; Pseudo = /${share}; Access_Type = RW; Squash = None; SecType = sys; FSAL { Name = VFS; } }`;
  await writeFile(outside.path('/run/ganesha.conf'), conf);
  const server = await outside.start([
    'ganesha.nfsd',
    '-F',
    '-L',
    'STDERR',
    '-f',
    '/run/ganesha.conf',
    '-p',
    '/run/ganesha.pid',
  ]);
  await poll('the NFS server is up', 60_000, () => {
    if (server.hasEnded || server.output.includes(':CONFIG :CRIT'))
      throw new Error(`the NFS server has failed: ${server.output}`);
    return server.output.includes('NFS SERVER INITIALIZED');
  });
  return server;
}
