import { lazyComponent } from '../shared/index.js';

export const ProblemsPage = lazyComponent(async () => (await import('./page.jsx')).ProblemsPage);
export { ProblemBadge, useProblemBadges } from './badges.jsx';
