/** Reads the iSCSI sessions of this node from the kernel, and its targets from the records of open-iscsi. */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { CibResource } from '../pacemaker/cib.ts';

/** The units that log in to iSCSI targets: open-iscsi.service on Debian and Ubuntu, and iscsi.service elsewhere. */
export const iscsiLoginUnits = ['open-iscsi.service', 'iscsi.service'];
/**
 * The units that, if enabled, log in to iSCSI targets at boot. RHEL enables iscsi-starter.service, which starts
 * iscsi.service.
 */
export const unitsTriggeringIscsiLogin = [...iscsiLoginUnits, 'iscsi-starter.service'];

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
export async function readIscsiSessions(files: Pick<FileSystemPort, 'list' | 'read'>): Promise<IscsiSession[]> {
  const readSession = async (name: string): Promise<IscsiSession> => {
    // A sysfs file of a session that cannot be read counts as empty. The session may not have logged in yet, or may
    // just have ended.
    const read = async (file: string) =>
      (await files.read(`${sessionFolder}/${name}/${file}`).catch(logErrorAndUse(''))) ?? '';
    const [target, state, hasDisk] = await Promise.all([read('targetname'), read('state'), showsDisk(name, files)]);
    return {
      id: name.replace('session', ''),
      target: target.trim(),
      isLoggedIn: state.trim() === 'LOGGED_IN',
      hasDisk,
    };
  };

  return Promise.all(((await files.list(sessionFolder)) ?? []).toSorted().map(readSession));
}

/**
 * True if sysfs shows a disk for the iSCSI session, such as `device/target2:0:0/2:0:0:1/block`. An array's controller,
 * often LUN 0, has no `block` folder and does not count.
 */
async function showsDisk(session: string, files: Pick<FileSystemPort, 'list'>): Promise<boolean> {
  const listMatching = async (folder: string, form: RegExp): Promise<string[]> => {
    const names = (await files.list(folder).catch(logError)) ?? [];
    return names.filter(name => form.test(name)).map(name => `${folder}/${name}`);
  };
  for (const target of await listMatching(`${sessionFolder}/${session}/device`, /^target/))
    for (const lun of await listMatching(target, /^\d+:/))
      if ((await listMatching(lun, /^block$/)).length > 0) return true;
  return false;
}

export interface IscsiTarget {
  readonly name: string;
  /**
   * The addresses or host names of the target's portals that open-iscsi logs in to at boot. It is empty if all are set
   * to manual login.
   */
  readonly hosts: readonly string[];
  /** True if a portal is set to `onboot`, which `iscsiadm --loginall=automatic` leaves out. */
  readonly hasOnboot: boolean;
  /** Set if a record has `node.session.scan = manual`, with which another program chooses the LUNs. */
  readonly isScanManual?: true;
}

export const iscsiNodeRecordFolders = ['/etc/iscsi/nodes', '/var/lib/iscsi/nodes'];

/**
 * Returns the iSCSI targets that open-iscsi logs in to at boot. Throws if its records cannot be read, which needs root.
 */
export async function readAutoLoginIscsiTargets(
  files: Pick<FileSystemPort, 'list' | 'read' | 'type'>,
): Promise<IscsiTarget[]> {
  return (await readConfiguredIscsiTargets(files)).filter(({ hosts }) => hosts.length > 0);
}

/** Returns all targets that open-iscsi has a record of. */
export async function readConfiguredIscsiTargets(
  files: Pick<FileSystemPort, 'list' | 'read' | 'type'>,
): Promise<IscsiTarget[]> {
  const targets: IscsiTarget[] = [];
  for (const folder of iscsiNodeRecordFolders) {
    for (const name of ((await files.list(folder)) ?? []).toSorted()) {
      targets.push({ name, ...(await readPortalRecords(`${folder}/${name}`, files)) });
    }
  }
  return targets;
}

/**
 * Returns what the records of a target's portals say about login and scan. open-iscsi stores a portal as a folder
 * `ADDRESS,PORT,GROUP` with one file per interface, or as one file `ADDRESS,PORT`.
 */
async function readPortalRecords(
  target: string,
  files: Pick<FileSystemPort, 'list' | 'read' | 'type'>,
): Promise<Omit<IscsiTarget, 'name'>> {
  const hosts: string[] = [];
  const allRecords: string[] = [];
  const isFolder = (await files.type(target)) === 'directory';
  const names = isFolder ? await files.list(target) : [];
  for (const name of names ?? []) {
    const portal = `${target}/${name}`;
    const isRecord = (await files.type(portal)) === 'file';
    const paths = isRecord ? [portal] : ((await files.list(portal)) ?? []).map(iface => `${portal}/${iface}`);
    const records = await Promise.all(paths.map(async path => (await files.read(path)) ?? ''));
    if (records.some(text => isAutomatic.test(text))) hosts.push(name.split(',')[0] ?? '');
    allRecords.push(...records);
  }
  const has = (setting: RegExp) => allRecords.some(text => setting.test(text));
  return { hosts: hosts.sort(), hasOnboot: has(isOnboot), ...(has(scansManually) && { isScanManual: true }) };
}

/**
 * Matches an open-iscsi record that logs in at boot: `node.startup` or `node.conn[0].startup` is `automatic` or
 * `onboot`. With `onboot`, the initramfs or SUSE's iscsi.service does the login.
 */
const isAutomatic = /^node\.(conn\[0\]\.)?startup *= *(automatic|onboot)/m;
const isOnboot = /^node\.(conn\[0\]\.)?startup *= *onboot/m;
const scansManually = /^node\.session\.scan *= *manual/m;

export function isSameIscsiTarget(target: string, other: string): boolean {
  return target.toLowerCase() === other.toLowerCase();
}

/** Returns the resource that logs in to this target on one node at a time. A target with automatic login has none. */
export async function findResourceOfIscsiTarget(
  target: string,
  files: Pick<FileSystemPort, 'list' | 'read' | 'type'>,
  readResources: () => Promise<readonly CibResource[]>,
): Promise<CibResource | undefined> {
  const automatic = await readAutoLoginIscsiTargets(files).catch(logErrorAndUse([]));
  if (automatic.some(({ name }) => isSameIscsiTarget(name, target))) return undefined;
  return (await readResources()).find(
    ({ agent, isCloned, parameters }) =>
      agent === 'ocf:heartbeat:iscsi' && !isCloned && isSameIscsiTarget(parameters.get('target') ?? '', target),
  );
}
