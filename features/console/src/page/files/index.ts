import { lazyComponent } from '../shared/index.js';

export const FilesPage = lazyComponent(async () => (await import('./page.jsx')).FilesPage);
