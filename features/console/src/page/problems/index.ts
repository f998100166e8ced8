import { later } from '../parts/index.js';

export const ProblemsPage = later(async () => (await import('./page.jsx')).ProblemsPage);
export { Mark, useMarks } from './marks.jsx';
