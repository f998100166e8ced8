import { lazyComponent } from '../shared/index.js';

export const QueryPage = lazyComponent(async () => (await import('./page.jsx')).QueryPage);
