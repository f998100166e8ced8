export { readProjectFiles } from './files.js';
export { findBrokenLinks, findUnlistedDocsPages } from './links.js';
