/**
 * Resolves a path and its symbolic links as the kernel does, but lets the caller see each folder and link on the way.
 */
import { join, resolve } from 'node:path';

const mostLinks = 40;

/** Returns the target of a link, or an empty text if the path is not a link. */
type TargetOf = (path: string) => Promise<string>;

/** Resolves a path one component at a time, and follows its symbolic links. Returns the resolved path. */
export async function followPath(path: string, targetOf: TargetOf): Promise<string> {
  const namesIn = (...paths: string[]) => resolve(...paths).match(/[^/]+/g) ?? [];
  const names: string[] = namesIn(path);
  let way = '/';
  let links = 0;

  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const target = await targetOf(join(way, name));
    if (target === '' || links === mostLinks) way = join(way, name);
    else {
      links += 1;
      names.unshift(...namesIn(way, target));
      way = '/';
    }
  }
  return way;
}
