import { later } from '../parts/index.js';

export const NamenodesPage = later(async () => (await import('./page.jsx')).NamenodesPage);
