export { readTexts } from './files.js';
export { brokenLinks, unlistedPages } from './links.js';
