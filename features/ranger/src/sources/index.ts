// Where Ranger's documents come from: Ranger Admin, or files.
export { RangerAdminPolicySource } from './admin.js';
export { FilePolicySource } from './files.js';
export type { ActiveDocument, PolicySource } from './source.js';
