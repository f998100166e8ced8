export type { ModuleImport } from './imports.js';
export { blankNonCode } from './strip.js';
export {
  createSourceFile,
  lineOf,
  moduleOf,
  projectDirectory,
  readPackages,
  readSourceTree,
  resolveImport,
  type SourceFile,
  sourceDirectories,
} from './tree.js';
