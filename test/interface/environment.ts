/** The environment variables that the program and its units read, as they stand in the source. */
import { readdirSync, readFileSync } from 'node:fs';

const root = `${import.meta.dirname}/../../`;

export function environmentVariables(): string[] {
  const files = ['src', 'units'].flatMap(folder =>
    readdirSync(root + folder, { recursive: true, withFileTypes: true })
      .filter(entry => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(`${parentPath}/${name}`, 'utf8')),
  );
  return files.flatMap(text => [
    ...namesIn(text, /\benv(?:ironment)?\['([A-Z_]+)'\]/g),
    ...namesIn(text, /\{([^{}]*)\} = (?:\w+\.)*env(?:ironment)?;/g),
    ...namesIn(text, /'(DBUS_[A-Z_]+)'/g),
    ...namesIn(text, /\$\{(MUSTER_[A-Z_]+)/g),
    // Node reads this one for muster, as system-authorities.test.ts proves.
    ...(text.includes("getCACertificates('system')") ? ['SSL_CERT_FILE'] : []),
  ]);
}

function namesIn(text: string, places: RegExp): string[] {
  return [...text.matchAll(places)].flatMap(([, found = '']) => found.match(/\b[A-Z][A-Z_]+\b/g) ?? []);
}
