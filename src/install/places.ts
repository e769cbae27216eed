/** Files that `muster install` writes with both layouts. */
export { defaultFile as configPath } from '../config/load-config.ts';

export const unitName = 'muster.service';
/** Man pages of an installation by hand. */
export const manFolder = '/usr/local/share/man';
export const recordPath = '/var/lib/muster/install.json';
/** Keeps the files that muster has replaced. */
export const replacedFolder = '/var/lib/muster/replaced';
