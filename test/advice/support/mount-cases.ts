import type { Case } from './case.ts';

const fstab = (options: string) => ({ '/etc/fstab': `tmpfs /srv/www tmpfs ${options} 0 0\n` });
const afterPacemaker = { after: ['pacemaker.service'] };
const units = {
  'srv-www.mount': { ...afterPacemaker, before: ['remote-fs.target', 'careful.service'] },
  'remote-fs.target': { before: ['web.service', 'careful.service', 'systemd-user-sessions.service'] },
};

export const mountCases: Case[] = [
  {
    when: 'a line of fstab needs the cluster',
    file: 'bootWait: 2min',
    files: fstab('_netdev'),
    units,
    found: [
      'mount-needs-cluster warning: /srv/www only after pacemaker.service … 2min … without this mount: web.service',
    ],
  },
  {
    when: 'such a line has nofail',
    files: fstab('_netdev,nofail'),
    units: { 'srv-www.mount': afterPacemaker },
    found: ['mount-needs-cluster warning: /srv/www … only the units that are ordered after this mount wait'],
  },
  { when: 'such a line has noauto', files: fstab('noauto'), units, found: [] },
  {
    when: 'a line of fstab does not need the cluster',
    files: fstab('_netdev'),
    units: { 'srv-www.mount': {} },
    found: [],
  },
];
