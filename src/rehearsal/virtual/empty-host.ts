/** A node on which nothing is to be found. */
import type { Files } from '../../ports.ts';

const nothing = (): Promise<undefined> => Promise.resolve(undefined);
const readOnly = (path: string): Promise<never> => Promise.reject(new Error(`a virtual node cannot change ${path}`));

export const noFiles: Files = {
  ...{ read: nothing, type: nothing, list: nothing, entry: nothing, space: nothing, digest: nothing },
  ...{ realPath: nothing, watch: () => undefined, watchMounts: () => undefined },
  ...{ write: readOnly, copy: readOnly, remove: readOnly, removeFolder: readOnly, syncFolder: readOnly },
};
