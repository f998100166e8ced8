export { grouped } from './grouped.js';
export { hasControls, printable } from './printable.js';
export { approximateDuration, counted, formatBytes } from './quantities.js';
export { csvField, literalGlob, shellWord } from './quoting.js';
