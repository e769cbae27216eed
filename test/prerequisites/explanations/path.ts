import { specOf, type Explanation, type SettingsOf } from '../support/explain.ts';

const path = '/dev/mapper/data';

function of(settings: Partial<SettingsOf<'path'>>): Explanation['spec'] {
  return specOf('path', { path, absent: false, type: undefined, ...settings });
}

export const paths: readonly Explanation[] = [
  {
    title: 'there',
    spec: of({}),
    world: ({ files }) => files.put(path, { type: 'block' }),
    status: 'met',
    reason: `${path} exists (block)`,
  },
  {
    title: 'not there',
    spec: of({}),
    world: ({ files }) => files.remove(path),
    status: 'unmet',
    reason: `${path} does not exist`,
  },
  {
    title: 'of another type',
    spec: of({ type: 'block' }),
    world: ({ files }) => files.put(path),
    status: 'unmet',
    reason: `${path} is a file, not a block`,
    hint: 'replace it, or set `type: file`',
  },
  {
    title: 'absent, as wanted',
    spec: of({ absent: true }),
    world: ({ files }) => files.remove(path),
    status: 'met',
    reason: `${path} does not exist`,
  },
  {
    title: 'there, but unwanted',
    spec: of({ absent: true }),
    world: ({ files }) => files.put(path),
    status: 'unmet',
    reason: `${path} still exists (file)`,
  },
  {
    title: 'a file that matches `contains`',
    spec: of({ contains: '^state=ready$' }),
    world: ({ files }) => files.put(path, { text: 'since=now\nstate=ready\n' }),
    status: 'met',
    reason: `${path} exists and matches /^state=ready$/`,
  },
  {
    title: 'a file that does not match `contains`',
    spec: of({ contains: '^state=ready$' }),
    world: ({ files }) => files.put(path, { text: 'state=starting\n' }),
    status: 'unmet',
    reason: `${path} exists, but does not match /^state=ready$/`,
  },
  {
    title: 'no file, where `contains` wants one',
    spec: of({ contains: '^state=ready$' }),
    world: ({ files }) => files.put(path, { type: 'fifo' }),
    status: 'unmet',
    reason: `${path} is a fifo, not a file`,
    hint: 'replace it',
  },
  {
    title: 'on a file system that hangs',
    spec: of({}),
    world: ({ files }) => Object.assign(files, { type: () => new Promise(() => undefined) }),
    status: 'unknown',
    reason: `${path} did not answer within 5s`,
    hint: 'its disk or network file system hangs; see: findmnt; journalctl -k',
  },
  {
    title: 'out of sight',
    spec: of({}),
    world: ({ files }) => files.fail(path, 'EACCES: permission denied'),
    status: 'unknown',
    reason: `${path} cannot be checked: EACCES: permission denied`,
  },
];
