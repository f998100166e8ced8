import { later } from '../parts/index.js';

export const SpacePage = later(async () => (await import('./page.jsx')).SpacePage);
