import { later } from '../parts/index.js';

/** Comes with its libraries only when a file is looked at. */
export const Preview = later(async () => (await import('./preview.jsx')).Preview);
