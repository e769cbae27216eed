/** Reads the iSCSI sessions of this node from the kernel, and its targets from the records of open-iscsi. */
import type { Files } from '../ports.ts';

/** Debian and Ubuntu log in with open-iscsi.service, and all other distributions with iscsi.service. */
export const loginUnits = ['open-iscsi.service', 'iscsi.service'];
/** RHEL enables iscsi-starter.service, which starts the login unit. */
export const loginStarters = [...loginUnits, 'iscsi-starter.service'];

export interface IscsiSession {
  /** The id of the session, as `iscsiadm --sid` takes it. */
  readonly id: string;
  readonly target: string;
  /** True if the session is logged in. It is false during the first login, and after the path has died. */
  readonly isLoggedIn: boolean;
  readonly hasDisk: boolean;
}

const sessionFolder = '/sys/class/iscsi_session';

/** Lists the iSCSI sessions of the kernel. Throws if the list cannot be read. */
export async function iscsiSessions(files: Pick<Files, 'list' | 'read'>): Promise<IscsiSession[]> {
  const sessionOf = async (name: string): Promise<IscsiSession> => {
    // A session has no attributes before its login, and may be gone at any moment.
    const read = async (file: string) => (await files.read(`${sessionFolder}/${name}/${file}`).catch(() => '')) ?? '';
    const [target, state, hasDisk] = await Promise.all([read('targetname'), read('state'), showsDisk(name, files)]);
    return {
      id: name.replace('session', ''),
      target: target.trim(),
      isLoggedIn: state.trim() === 'LOGGED_IN',
      hasDisk,
    };
  };

  return Promise.all(((await files.list(sessionFolder)) ?? []).toSorted().map(sessionOf));
}

/** A disk is `device/target2:0:0/2:0:0:1/block`. The controller of an array, often LUN 0, has no `block`. */
async function showsDisk(session: string, files: Pick<Files, 'list'>): Promise<boolean> {
  const below = async (folder: string, form: RegExp): Promise<string[]> => {
    const names = (await files.list(folder).catch(() => undefined)) ?? [];
    return names.filter(name => form.test(name)).map(name => `${folder}/${name}`);
  };
  for (const target of await below(`${sessionFolder}/${session}/device`, /^target/))
    for (const lun of await below(target, /^\d+:/)) if ((await below(lun, /^block$/)).length > 0) return true;
  return false;
}

export interface IscsiTarget {
  readonly name: string;
  /** The addresses or host names of the portals that the login unit uses. It uses none if all are manual. */
  readonly hosts: readonly string[];
}

export const recordFolders = ['/etc/iscsi/nodes', '/var/lib/iscsi/nodes'];

/** Returns the targets that the login unit logs in to. Throws if a folder cannot be read, which needs root. */
export async function automaticTargets(files: Pick<Files, 'list' | 'read' | 'type'>): Promise<IscsiTarget[]> {
  return (await iscsiRecords(files)).filter(({ hosts }) => hosts.length > 0);
}

/** Returns all targets that open-iscsi has a record of. */
export async function iscsiRecords(files: Pick<Files, 'list' | 'read' | 'type'>): Promise<IscsiTarget[]> {
  const targets: IscsiTarget[] = [];
  for (const folder of recordFolders) {
    for (const name of ((await files.list(folder)) ?? []).toSorted()) {
      targets.push({ name, hosts: await automaticPortals(`${folder}/${name}`, files) });
    }
  }
  return targets;
}

/**
 * Each portal is named `ADDRESS,PORT,GROUP` and has one record for each interface, or is a record `ADDRESS,PORT`
 * itself.
 */
async function automaticPortals(target: string, files: Pick<Files, 'list' | 'read' | 'type'>): Promise<string[]> {
  const hosts: string[] = [];
  for (const name of (await files.type(target)) === 'directory' ? ((await files.list(target)) ?? []) : []) {
    const portal = `${target}/${name}`;
    const isRecord = (await files.type(portal)) === 'file';
    const paths = isRecord ? [portal] : ((await files.list(portal)) ?? []).map(iface => `${portal}/${iface}`);
    const records = await Promise.all(paths.map(path => files.read(path)));
    if (records.some(text => isAutomatic.test(text ?? ''))) hosts.push(name.split(',')[0] ?? '');
  }
  return hosts.sort();
}

/** Either key is enough for open-iscsi. With `onboot`, the initramfs has logged in already. */
const isAutomatic = /^node\.(conn\[0\]\.)?startup *= *(automatic|onboot)/m;
