import { lazyComponent } from '../shared/index.js';

/** The preview component, loaded lazily with its libraries. */
export const Preview = lazyComponent(async () => (await import('./preview.jsx')).Preview);
