import { later } from '../parts/index.js';

/** The preview component, loaded lazily with its libraries. */
export const Preview = later(async () => (await import('./preview.jsx')).Preview);
