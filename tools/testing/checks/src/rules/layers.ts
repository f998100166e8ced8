import { type ModuleImport, moduleOf, resolveImport, type SourceFile } from '../source/index.js';
import { createFinding, type Finding, type Project } from './finding.js';
import {
  ALLOWED_DIRECTORY_IMPORTS,
  ALLOWED_PACKAGE_IMPORTS,
  COMPOSITION_ROOT_MAY_IMPORT,
  FEATURE_LIST_PATH,
  FEATURE_MAY_IMPORT,
  LAYER_ORDER_BY_DIRECTORY,
  PURE_DIRECTORIES,
  PURE_MAY_IMPORT,
  TEST_MAY_IMPORT,
  WRAPPED_LIBRARIES,
} from './layers-table.js';

/**
 * Checks which package may import which, which directory of a package may import which other directory, and where libraries
 * are wrapped.
 */
export function findLayerViolations(project: Project): Finding[] {
  const nameOf = new Map([...project.packages].map(([name, directory]) => [directory, name]));
  return project.files.flatMap((file) =>
    file.links.flatMap((link) => checkLink(file, link, nameOf.get(file.workspace) ?? file.workspace, project)),
  );
}

function checkLink(file: SourceFile, link: ModuleImport, ownPackage: string, { packages }: Project): Finding[] {
  const offend = (what: string, instead: string): Finding[] => [
    createFinding('layers', file, link.offset, what, instead),
  ];
  const { specifier } = link;
  if (specifier.startsWith('.')) return checkNeighbour(file, link, packages);
  if (specifier.startsWith('node:')) {
    if (!isPure(file)) return [];
    return offend(`imports ${specifier} in a pure directory`, 'let the caller pass in what it gives');
  }
  if (!specifier.startsWith('@rfs/')) return checkLibrary(file, link);
  const wanted = specifier.split('/').slice(0, 2).join('/');
  if (wanted !== ownPackage && !mayImport(file, ownPackage, wanted)) {
    return offend(`imports ${specifier}`, `${ownPackage} may import only ${listed(importable(file, ownPackage))}`);
  }
  if (isPure(file) && !PURE_MAY_IMPORT.includes(specifier) && wanted !== ownPackage) {
    return offend(`imports ${specifier} in a pure directory`, `these may import only ${listed(PURE_MAY_IMPORT)}`);
  }
  return [];
}

/**
 * Within a package, a directory may import other directories only through their index, and only those that the table allows.
 */
function checkNeighbour(file: SourceFile, link: ModuleImport, packages: ReadonlyMap<string, string>): Finding[] {
  const target = resolveImport(file, link.specifier, packages);
  const source = `${file.workspace}/src/`;
  if (!target.startsWith(source)) {
    if (link.fileName) return [];
    return [
      createFinding('layers', file, link.offset, `imports ${target} by path`, 'import the other package by its name'),
    ];
  }
  // A feature is small enough to be one module.
  if (isFeature(file)) return [];
  const directory = moduleOf(target.slice(source.length));
  const inside = target.slice(`${source}${directory}/`.length);
  if (directory === file.directory) return checkInnerLayers(file, link, `${source}${directory}`, inside);
  if (inside === '') return [];
  const allowed = ALLOWED_DIRECTORY_IMPORTS[`${source}${file.directory}`];
  if (allowed !== undefined && !allowed.includes(directory) && !file.test) {
    const what = `imports its neighbour ${directory}`;
    return [
      createFinding('layers', file, link.offset, what, `${source}${file.directory} may import only ${listed(allowed)}`),
    ];
  }
  if (inside === 'index.ts' || directory === 'generated') return [];
  if (file.test) return [];
  const what = `reaches into ${source}${directory} (${inside})`;
  return [
    createFinding(
      'layers',
      file,
      link.offset,
      what,
      `import ${directory}/index.js and export there what others may use`,
    ),
  ];
}

/** Within a part that has layers, no import runs upwards. `target` is relative to `part`. */
function checkInnerLayers(file: SourceFile, link: ModuleImport, part: string, target: string): Finding[] {
  const order = LAYER_ORDER_BY_DIRECTORY[part];
  if (order === undefined || file.test) return [];
  const layerOf = (path: string): number => {
    const at = order.indexOf(path.split('/')[0] as string);
    return at < 0 ? order.length : at;
  };
  if (layerOf(target) <= layerOf(file.path.slice(part.length + 1))) return [];
  const what = `imports ${target}, which is in a higher layer of ${part}`;
  return [createFinding('layers', file, link.offset, what, 'move what it needs down, or pass it in')];
}

function checkLibrary(file: SourceFile, link: ModuleImport): Finding[] {
  const name = link.specifier.startsWith('@')
    ? link.specifier.split('/').slice(0, 2).join('/')
    : (link.specifier.split('/')[0] as string);
  const rule = WRAPPED_LIBRARIES[name];
  if (rule === undefined || file.test || rule.homes.some((home) => file.path.startsWith(`${home}/`))) return [];
  return [createFinding('layers', file, link.offset, `imports the library ${name}`, rule.instead)];
}

function mayImport(file: SourceFile, ownPackage: string, wanted: string): boolean {
  if (file.path === FEATURE_LIST_PATH || importable(file, ownPackage).includes(wanted)) return true;
  if (file.test && TEST_MAY_IMPORT.includes(wanted)) return true;
  return file.directory === 'node' && COMPOSITION_ROOT_MAY_IMPORT.includes(wanted);
}

function importable(file: SourceFile, ownPackage: string): readonly string[] {
  return isFeature(file) ? FEATURE_MAY_IMPORT : (ALLOWED_PACKAGE_IMPORTS[ownPackage] ?? []);
}

function isFeature({ workspace }: SourceFile): boolean {
  return workspace.startsWith('features/');
}

function isPure(file: SourceFile): boolean {
  return !file.test && PURE_DIRECTORIES.some((directory) => file.path.startsWith(`${directory}/`));
}

function listed(names: readonly string[]): string {
  return names.length === 0 ? 'nothing' : names.join(', ');
}
