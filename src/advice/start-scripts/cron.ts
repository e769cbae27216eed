/** Reads the cron jobs that run at boot or at least once an hour. */
import { basename } from 'node:path';
import type { BoundedFileReader } from './file-reader.ts';

export interface CronJob {
  readonly file: string;
  readonly line: number;
  readonly command: string;
  readonly variables: ReadonlyMap<string, string>;
}

/** The folders for users' tables on Debian, SUSE and RHEL. */
const spools = ['/var/spool/cron/crontabs', '/var/spool/cron/tabs', '/var/spool/cron'];
const schedule = /^-?(?:@reboot|@hourly|[\d*][^\s=]*(?:\s+\*(?:\/1)?){4})\s+(.*)$/;

/** Returns the user who owns a table, or undefined for a table of the system. */
export function getCrontabOwner(file: string): string | undefined {
  return file.startsWith('/var/spool/cron/') ? basename(file) : undefined;
}

/** Lists the files of a folder that cron and run-parts do not skip. Those of Debian skip every name with a dot. */
export async function listRunPartsFiles(folder: string, reader: BoundedFileReader): Promise<string[]> {
  const isDebian = (await reader.read('/etc/debian_version')) !== undefined;
  const skipped = isDebian ? /[^\w-]/ : /^[.#]|(~|\.rpm(save|orig|new))$/;
  return ((await reader.list(folder)) ?? []).filter(name => !skipped.test(name)).map(name => `${folder}/${name}`);
}

export async function readCronJobs(reader: BoundedFileReader): Promise<CronJob[]> {
  const tables = ['/etc/crontab', ...(await listRunPartsFiles('/etc/cron.d', reader))];
  for (const spool of spools) for (const user of (await reader.list(spool)) ?? []) tables.push(`${spool}/${user}`);
  const jobs: CronJob[][] = [];
  for (const file of tables) jobs.push(parseCrontab(file, (await reader.read(file)) ?? ''));
  return jobs.flat();
}

function parseCrontab(file: string, text: string): CronJob[] {
  const variables = new Map<string, string>();
  return text.split('\n').flatMap((content, index) => {
    const [, name, value = ''] = /^(\w+)\s*=\s*["']?(.*?)["']?$/.exec(content.trim()) ?? [];
    if (name !== undefined) variables.set(name, value);
    const rest = schedule.exec(content.trim())?.[1];
    if (rest === undefined) return [];
    const command = getCrontabOwner(file) === undefined ? rest.replace(/^\S+/, '') : rest;
    return [{ file, line: index + 1, command, variables }];
  });
}
