/** Says what to do about a field that a kind does not have, and for which muster has no other word. */
import type { PrerequisiteKindKey } from '../../../prerequisites/spec.ts';
import { isFalseWord } from './wanted-state.ts';

/** Keys of other tools that muster has no use for. Each hint applies only beside its kind. */
const needlessKeys: readonly { readonly keys: RegExp; readonly kind: PrerequisiteKindKey; readonly hint: string }[] = [
  {
    keys: /^(portal|portals|ip|host|port)$/,
    kind: 'iscsi',
    hint: "muster logs in by itself through the portals of iscsiadm's records, and cannot choose one; `tcp` checks whether a portal answers",
  },
  {
    keys: /^(source|src|what|device|nfs|options|opts)$/,
    kind: 'mount',
    hint: 'the source belongs in /etc/fstab; `mount` checks only that something is mounted there',
  },
  {
    keys: /^start$/,
    kind: 'mount',
    hint: 'to have muster mount it, name its unit in place of `mount`, such as `{ unit: srv-data.mount, start: true }` for /srv/data',
  },
  {
    keys: /^(insecure|allow-insecure|validate_certs|verify|(tls|ssl)_?[vV]erify|skip_?[vV]erify)$/,
    kind: 'http',
    hint: 'muster always verifies a certificate; name its file with `ca: FILE`, or check only the port with `tcp`',
  },
  {
    keys: /^(become_user|env|environment)$/,
    kind: 'command',
    hint: 'for another user or environment, begin the command with `runuser, -u, USER, --` or `env, NAME=VALUE`',
  },
  {
    keys: /^(dev|on|interface|iface|nic|link)$/,
    kind: 'address',
    hint: '`address` is met on any interface; `link` checks only whether an interface is up',
  },
  {
    keys: /paths$/i,
    kind: 'device',
    hint: 'one working path is enough for `device`; to count paths, add an entry such as `{ path: "/dev/disk/by-path/*-lun-1", type: block, count: 2 }`',
  },
];

/** Returns the hint for a needless key, if its kind is among the allowed keys. */
export function hintForUnneededKey(key: string, allowed: readonly string[]): string | undefined {
  return needlessKeys.find(({ keys, kind }) => keys.test(key) && allowed.includes(kind))?.hint;
}

/** True for `enabled: false`, `skip: true` and the like. */
export function isDisablingField(key: string, value: string): boolean {
  return /^(enabled?|when|if)$/.test(key)
    ? isFalseWord(value)
    : /^(disabled?|skip|ignore)$/.test(key) && !isFalseWord(value);
}
