import { later } from '../parts/index.js';

export const ChangesPage = later(async () => (await import('./page.jsx')).ChangesPage);
