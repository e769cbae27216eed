/** A file with the prerequisite `store`, whose unit muster starts. */
export const store = 'store.service';
export const fails = { takes: 1000, ends: { exitStatus: 1 } };
export const dataEntry = '  data: { path: /srv/data }\n';

export const startsStore = (fields = '', more = ''): string =>
  `version: 1\nprerequisites:\n  store: { unit: store, start: true${fields} }\n${more}`;
