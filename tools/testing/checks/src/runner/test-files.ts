import { existsSync, readdirSync, readFileSync } from 'node:fs';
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

/** The optional features that a test file names in its first line, and that this checkout lacks. */
export function missingFeaturesForTest(path: string): string[] {
  const source = readFileSync(join(projectDirectory, path), 'utf8');
  const needed = /^\/\/ Needs the features: (.*)/.exec(source)?.[1]?.split(' ') ?? [];
  return needed.filter((name) => !existsSync(join(projectDirectory, 'features', name)));
}
