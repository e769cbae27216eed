/** Guesses the kind of a value that stands without one, such as `/srv/data` or `10.9.0.1:3260`. */
import { readHostAndPort } from '../../kinds/network.ts';
import { kinds } from '../../kinds/spec.ts';
import { wordsOfLine } from '../../lib/command-line.ts';
import { parseDuration } from '../../lib/duration.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { completeUnitName, isUnitName, unitType } from '../../systemd/unit-name.ts';
import type { Fields } from '../plain.ts';

/** Sentences that a hint adds, because the rewritten entry rests on a guess or leaves something out. */
export type Remarks = Set<string>;

const programs = /^(systemctl|test|ping|mountpoint|pgrep|pidof|getent|chronyc|drbdadm|pcs|crm|ip|nc|curl|sh|bash)$/;

/** Splits `a.service b.service` or `/a, /b`. A command line stays whole. */
export function severalIn(text: string): string[] {
  const words = text.trim().split(/[\s,]+/);
  const [first = ''] = words;
  if (Object.hasOwn(kinds, first.replace(/:$/, '')) || programs.test(first) || first === 'sleep') return [text];

  const areUnits = words.every(word => /^\w/.test(word) && isUnitName(completeUnitName(word)));
  const arePaths = words.every(word => word.startsWith('/') && kindOfPath(word) !== 'command');
  return areUnits || arePaths ? words : [text];
}

/** Returns the prerequisite that a text most likely stands for. `name` is the key before it, if there is one. */
export function fromText(text: string, name: string, remarks: Remarks): Fields | undefined {
  if (/^(|true|false|yes|no|sleep .*)$/i.test(text) || parseDuration(text) !== undefined) return undefined;

  const [, kind = '', rest = ''] = /^([\w-]+)[:= ]\s*(?!\/\/|-|\d+$)(\S.*)$/.exec(text) ?? [];
  if (Object.hasOwn(kinds, kind)) return { [kind]: rest };
  if (/\s/.test(text)) return { command: wordsOfLine(text) };
  return fromAddress(text, name, remarks) ?? fromWord(text, remarks);
}

function fromAddress(text: string, name: string, remarks: Remarks): Fields | undefined {
  if (/^https?:\/\//i.test(text)) return { http: text };
  if (text.startsWith('unix://')) return { unix: text.slice('unix://'.length) };

  const target = text.replace(/^tcp:\/\//, '');
  if (readHostAndPort(target)) return { tcp: target };
  const server = /^([\w.-]+):\/(?!\/)/.exec(text)?.[1];
  if (server !== undefined) {
    remarks.add(
      '`tcp` checks only the server; if this node mounts the export, use `mount` with its mount point, and otherwise `{ command: [showmount, -e, SERVER], contains: PATH }`',
    );
    return { tcp: `${server}:2049` };
  }

  if (canonicalAddress(text.replace(/\/\d+$/, '')) === undefined) return undefined;
  if (/gateway|gw|router|host|server|nas|san|peer/i.test(name)) return { ping: text };
  remarks.add('for the address of another host, use `ping`');
  return { address: text };
}

function fromWord(text: string, remarks: Remarks): Fields | undefined {
  if (text.startsWith('/')) {
    const kind = kindOfPath(text);
    if (kind === 'mount') remarks.add('if it is no mount point, use `path`');
    return { [kind]: text };
  }

  if (tagOfFstab.test(text)) return { device: devicePath(text) };
  if (/^iqn\.\d/.test(text)) return { iscsi: text };
  if (unitType(text)) return { unit: text };
  if (/^(eth|bond|team|br|ib|vlan|en[ops])\d[\w.]*$/.test(text)) return { link: text };
  if (/^[\w-]+(\.[\w-]+)*\.[a-z]{2,}$/.test(text)) {
    remarks.add('for a server, use `tcp` with its port');
    return { ping: text };
  }
  return isUnitName(completeUnitName(text)) ? { unit: completeUnitName(text) } : undefined;
}

const tagOfFstab = /^(UUID|LABEL|PARTUUID|PARTLABEL)=/;

/** Turns the names that fstab and lsblk have for a disk into its path. */
export function devicePath(text: string): string {
  if (/^((sd|vd|xvd)[a-z]+\d*|(nvme|md|drbd)\d\w*)$/.test(text)) return `/dev/${text}`;
  if (/^mpath\w+$/.test(text)) return `/dev/mapper/${text}`;
  return text.replace(tagOfFstab, (_, tag: string) => `/dev/disk/by-${tag.toLowerCase()}/`);
}

function kindOfPath(path: string): string {
  if (path.startsWith('/dev/')) return path.startsWith('/dev/watchdog') ? 'path' : 'device';
  if (/\.sock(et)?$/.test(path)) return 'unix';
  if (/\/s?bin\/|\.(sh|py)$/.test(path)) return 'command';
  return /^\/(run|var\/run|etc|tmp|proc|sys)\/|\.[^/]*$/.test(path) ? 'path' : 'mount';
}
