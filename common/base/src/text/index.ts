export { splitCommaList } from './comma-list.js';
export { escapeControlChars, hasControlChars } from './control-characters.js';
export { isPathWithin } from './paths.js';
export { approximateDuration, formatBytes, pluralizeCount } from './quantities.js';
export { escapeGlob, quoteCsvField, quoteShellWord } from './quoting.js';
export { formatThousands } from './thousands.js';
