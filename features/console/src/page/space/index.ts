import { lazyComponent } from '../shared/index.js';

export const SpacePage = lazyComponent(async () => (await import('./page.jsx')).SpacePage);
