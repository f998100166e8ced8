import { createFinding, type Finding, type Project } from './finding.js';

const TABLES = /^common\/base\/src\/config\/options\/|^features\/[\w-]+\/src\/settings\.ts$/;
const CONFIG = 'common/base/src/config/';
/** A property access, or a destructuring pattern. */
const PROPERTY_READ = /\.\s*\w+|\{[\w\s,:.=]+\}(?=:|\s*=\s)/g;

/**
 * Options of the configuration tables that have no effect: no product code reads them by their name, and no default of
 * another option refers to their key.
 */
export function findUnusedConfigOptions({ files }: Project): Finding[] {
  const tables = files.filter((file) => TABLES.test(file.path) && !file.test);
  const isReader = (path: string): boolean =>
    !(path.startsWith(CONFIG) || TABLES.test(path)) || path === `${CONFIG}secure.ts`;
  const readers = files.filter((file) => !file.test && isReader(file.path));
  const readNames = new Set(
    readers.flatMap(({ code }) => (code.match(PROPERTY_READ) ?? []).flatMap((read) => read.match(/\w+/g) ?? [])),
  );
  const texts = tables.map((file) => file.text);
  return tables.flatMap((file) =>
    [...file.text.matchAll(/^ {2}(\w+): define(?:Optional)?Option\(\{\s*key: '([^']+)'/gm)].flatMap((match) => {
      const [, name, key] = match as unknown as [string, string, string];
      if (readNames.has(name) || texts.some((text) => text.includes(`\${${key}}`))) return [];
      return [
        createFinding('unread-options', file, match.index, `declares ${name}, read by nobody`, 'use it or take it out'),
      ];
    }),
  );
}
