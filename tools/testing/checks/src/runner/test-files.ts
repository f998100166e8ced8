import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { projectDirectory, sourceDirectories } from '../source/index.js';

/** The sorted paths of all `*.test.ts` files, relative to the project. */
export function findTestFiles(): string[] {
  return sourceDirectories(projectDirectory)
    .flatMap((directory) =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.test.ts'))
        .map((name) => relative(projectDirectory, join(directory, name))),
    )
    .sort();
}
