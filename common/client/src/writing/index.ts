export type { ClientPlacementHints } from './options.js';
export { DfsOutputStream, type OutputStreamOptions } from './output-stream.js';
export { publishStagedFile, type StagedFileDestination } from './publish-staged-file.js';
