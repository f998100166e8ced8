import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The text of each file of the project, by its path from the project's directory. Binary files have an empty text. */
export type FileTextsByPath = ReadonlyMap<string, string>;

/** What git, npm, the build and the benchmarks write. */
const NOT_SOURCE = /(^|\/)(\.git|node_modules|dist)$|^bench\/runs$|\.(log|tgz)$/;

/** Reads all source files below `root`, of any kind. */
export function readProjectFiles(root: string): FileTextsByPath {
  const texts = new Map<string, string>();
  const read = (directory: string): void => {
    for (const entry of readdirSync(join(root, directory), { withFileTypes: true })) {
      const path = join(directory, entry.name);
      if (NOT_SOURCE.test(path)) continue;
      if (entry.isDirectory()) read(path);
      else if (entry.isFile()) {
        const bytes = readFileSync(join(root, path));
        texts.set(path, bytes.includes(0) ? '' : bytes.toString());
      }
    }
  };
  read('.');
  return texts;
}
