import { later } from '../parts/index.js';

export const FilesPage = later(async () => (await import('./page.jsx')).FilesPage);
