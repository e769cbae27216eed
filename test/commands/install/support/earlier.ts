/** Nodes as the released versions have left them, from test/interface/stored. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { InstallRecord } from '../../../../src/commands/install/steps/steps.ts';
import { installRecordPath } from '../../../../src/system/muster-units.ts';
import type { FakeUnit } from '../../../advice/support/fake-systemd.ts';
import { config } from '../../../advice/support/node.ts';
import { machine, unitFolder, type Machine } from './machine.ts';

type Units = Readonly<Record<string, FakeUnit>>;
export type Form = 'by hand' | 'a package';

const stored = (path: string): string =>
  readFileSync(new URL(`../../../interface/stored/${path}`, import.meta.url), 'utf8');
const off: FakeUnit = { unitFileState: 'disabled' };
const daemonsOff: Units = { 'corosync.service': off, 'pacemaker.service': off, 'pcsd.service': off };

export const startsFolder = `${unitFolder}/muster-starts.target.wants`;
export const earlierStopOrder = `${unitFolder}/resource-agents-deps.target.d/50-muster.conf`;

/** The file of the nodes of 0.2.0 and later. */
export const siteFile = config(`
rejoin: { maxUncleanBoots: 1 }
stopAfterPacemaker: [sapinit.service]
prerequisites: { storage: { unit: storage.service } }
services: [corosync, pacemaker, pcsd, exporter]`);

/** 0.1.0 starts the daemons, and has disabled them. */
export function nodeOf010(form: Form, others: Units = {}): Machine {
  const node = machine({ ...daemonsOff, ...others });
  node.tree.put(installRecordPath, stored('0.1.0/install.json'));
  node.tree.put('/var/lib/muster/replaced/usr-local-sbin-muster', 'an older script', 0o755);
  node.tree.put(earlierStopOrder, '# Written by muster from its prerequisites file\n[Unit]\nAfter=storage.service\n');
  node.tree.put(`${unitFolder}/multi-user.target.wants/muster.service`, '');
  node.tree.put(`${unitFolder}/corosync.service.wants/muster-guard.service`, '');
  return withProgram(node, form);
}

/** 0.2.0 has linked the daemons and exporter into its own target, and has disabled site-app. */
export function nodeOf020(form: Form, others: Units = {}): Machine {
  return storedNode('0.2.0', form, others);
}

/** 0.3.0 has left all units enabled, behind its gate. */
export function nodeOf030(form: Form, others: Units = {}): Machine {
  return storedNode('0.3.0', form, others);
}

/** 0.4.0 has more units of its own, for the two phases of a wait. */
export function nodeOf040(form: Form, others: Units = {}): Machine {
  return storedNode('0.4.0', form, others);
}

function storedNode(version: string, form: Form, others: Units): Machine {
  const { files, links } = JSON.parse(stored(`${version}/installed.json`)) as Record<
    'files' | 'links',
    Record<string, string>
  >;
  const node = machine({
    ...daemonsOff,
    'exporter.service': { ...off, after: ['basic.target', 'pacemaker.service'] },
    'site-app.service': { ...off, requires: ['pacemaker.service'], after: ['pacemaker.service'] },
    'storage.service': off,
    'sapinit.service': off,
    ...others,
  });
  for (const [path, text] of Object.entries(files)) node.tree.put(path, text);
  // The disk in memory has an empty file for each link.
  for (const path of Object.keys(links)) node.tree.put(path, '');
  return withProgram(node, form);
}

/** The stored nodes were installed by hand, and their programs are not stored. A package is the new one already. */
function withProgram(node: Machine, form: Form): Machine {
  const isProgram = (path: string) =>
    /^\/usr\/local\/|\/muster(?!-starts)[a-z-]*\.(service|target)$|\/(muster-fallback|parked-by-muster@\.target)$/.test(
      path,
    );
  const files = (node.record()?.files ?? []).flatMap(file => {
    if (form === 'a package' && isProgram(file.path)) {
      for (const path of [file.path, file.replaced?.backup ?? '']) node.tree.content.delete(path);
      return [];
    }
    const text = node.tree.text(file.path) ?? 'of an earlier version';
    node.tree.put(file.path, text);
    return [{ ...file, sha256: [createHash('sha256').update(text).digest('hex')] }];
  });
  changeRecord(node, { files });
  if (form === 'a package') node.usePackage();
  return node;
}

export function changeRecord(node: Machine, changes: Partial<InstallRecord>): void {
  node.tree.put(installRecordPath, JSON.stringify({ ...node.record(), ...changes }));
}

/** The files and links of muster that systemd reads. */
export function tracesOfMuster(node: Machine): string[] {
  return [...node.tree.content.keys()].filter(path => /^\/etc\/(systemd|needrestart)\/.*muster/.test(path));
}
