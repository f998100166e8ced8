import { lazyComponent } from '../shared/index.js';

export const NamenodesPage = lazyComponent(async () => (await import('./page.jsx')).NamenodesPage);
