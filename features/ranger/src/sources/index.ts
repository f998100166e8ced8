// Where Ranger's documents come from: Ranger Admin, or files.
export { AdminSource } from './admin.js';
export { FileSource } from './files.js';
export type { ActiveDocument, PolicySource } from './source.js';
