import { later } from '../parts/index.js';

export const ProblemsPage = later(async () => (await import('./page.jsx')).ProblemsPage);
