export type { Link } from './links.js';
export { strip } from './strip.js';
export {
  lineOf,
  makeSource,
  moduleOf,
  projectDirectory,
  readPackages,
  readTree,
  resolveLink,
  type SourceFile,
  sourceDirectories,
} from './tree.js';
