/**
 * Resolves a path and its symbolic links as the kernel does, but lets the caller see each folder and link on the way.
 */
import { join, resolve } from 'node:path';

const maxLinks = 40;

/** Returns the target of a link, or an empty text if the path is not a link. */
type LinkReader = (path: string) => Promise<string>;

/** Resolves a path one component at a time, and follows its symbolic links. Returns the resolved path. */
export async function resolveSymlinksStepwise(path: string, readLink: LinkReader): Promise<string> {
  const splitPath = (...paths: string[]) => resolve(...paths).match(/[^/]+/g) ?? [];
  const names: string[] = splitPath(path);
  let resolved = '/';
  let links = 0;

  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const target = await readLink(join(resolved, name));
    if (target === '' || links === maxLinks) resolved = join(resolved, name);
    else {
      links += 1;
      names.unshift(...splitPath(resolved, target));
      resolved = '/';
    }
  }
  return resolved;
}
