import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findModuleImports, type ModuleImport } from './imports.js';
import { blankNonCode, type StrippedSource } from './strip.js';

/** A source file of a workspace. `path` is relative to the project's directory. */
export interface SourceFile extends StrippedSource {
  readonly path: string;
  /** The workspace's directory, such as `common/base`. */
  readonly workspace: string;
  /** The module of the file: see `moduleOf`. For a file in `src` itself it is the file's name without its extension. */
  readonly directory: string;
  readonly text: string;
  readonly generated: boolean;
  /** A `*.test.ts` file, or a file that only tests use: `*.suite.ts`, `*.fixture.ts`, and all of `src/tests`. */
  readonly test: boolean;
  readonly links: readonly ModuleImport[];
}

/** The project's directory: the nearest directory above this file whose package.json has workspaces. */
export const projectDirectory = findProject(dirname(fileURLToPath(import.meta.url)));

/** Directories under `src` that only group modules. Each directory in them has its own index and its own rules. */
const MODULE_GROUPS: readonly string[] = ['consensus'];

/** The module of a path that is relative to `src`: its first directory, or its first two in a group of modules. */
export function moduleOf(path: string): string {
  const names = path.split('/');
  return names.slice(0, MODULE_GROUPS.includes(names[0] as string) ? 2 : 1).join('/');
}

/** Reads every source file of every workspace. */
export function readSourceTree(root: string): SourceFile[] {
  return workspaces(root).flatMap((workspace) =>
    walk(join(root, workspace, 'src'))
      .filter((file) => /\.tsx?$/.test(file))
      .map((file) => createSourceFile(relative(root, file), readFileSync(file, 'utf8'), workspace)),
  );
}

/** Makes a source file from its text. Without `workspace` it is the part of the path before `/src/`. */
export function createSourceFile(path: string, text: string, workspace = path.split('/src/')[0] as string): SourceFile {
  const inside = path.slice(`${workspace}/src/`.length);
  const stripped = blankNonCode(text);
  return {
    ...stripped,
    path,
    workspace,
    directory: moduleOf(inside).replace(/(\.test)?\.tsx?$/, ''),
    text,
    generated: inside.split('/').includes('generated'),
    test: /\.(test|suite|fixture)\.ts$|\/src\/tests\//.test(path),
    links: findModuleImports(stripped),
  };
}

/** The path of the source file that a link refers to; for a library or a Node.js module the specifier itself. */
export function resolveImport(from: SourceFile, specifier: string, packages: ReadonlyMap<string, string>): string {
  if (specifier.startsWith('.')) return join(dirname(from.path), specifier).replace(/\.js(x?)$/, '.ts$1');
  const [, name = '', module] = /^(@rfs\/[\w-]+)(?:\/(.+))?$/.exec(specifier) ?? [];
  const workspace = packages.get(name);
  if (workspace === undefined) return specifier;
  if (module === undefined) return `${workspace}/src/feature.ts`;
  return `${workspace}/src/${module}${/\.|^generated\//.test(module) ? '' : '/index'}.ts`;
}

/** The directories of the workspaces by package name. */
export function readPackages(root: string): Map<string, string> {
  return new Map(
    workspaces(root).map((directory) => {
      const manifest = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8')) as { name: string };
      return [manifest.name, directory];
    }),
  );
}

/** The `src` directories of the workspaces. */
export function sourceDirectories(root: string): string[] {
  return workspaces(root)
    .map((workspace) => join(root, workspace, 'src'))
    .filter(existsSync);
}

/** The line number of an offset; the first line is 1. */
export function lineOf(file: SourceFile, offset: number): number {
  return file.text.slice(0, offset).split('\n').length;
}

function workspaces(root: string): string[] {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { workspaces: string[] };
  return manifest.workspaces.flatMap((pattern) => {
    if (!pattern.endsWith('/*')) return [pattern];
    const parent = pattern.slice(0, -2);
    return readdirSync(join(root, parent))
      .map((name) => `${parent}/${name}`)
      .filter((directory) => existsSync(join(root, directory, 'package.json')));
  });
}

function walk(directory: string): string[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? walk(path) : [path];
  });
}

function findProject(from: string): string {
  let directory = from;
  while (directory !== dirname(directory)) {
    const manifest = join(directory, 'package.json');
    if (existsSync(manifest) && 'workspaces' in (JSON.parse(readFileSync(manifest, 'utf8')) as object))
      return directory;
    directory = dirname(directory);
  }
  throw new Error(`no package.json with workspaces above ${from}`);
}
