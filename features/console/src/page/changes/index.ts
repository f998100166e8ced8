import { lazyComponent } from '../shared/index.js';

export const ChangesPage = lazyComponent(async () => (await import('./page.jsx')).ChangesPage);
