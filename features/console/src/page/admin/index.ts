import { lazyComponent } from '../shared/index.js';

export const AdminPage = lazyComponent(async () => (await import('./page.jsx')).AdminPage);
