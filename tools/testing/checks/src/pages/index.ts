export { type FileTextsByPath, readProjectFiles } from './files.js';
export { findBrokenLinks, findUnlistedDocsPages } from './links.js';
