import { later } from '../parts/index.js';

export const AdminPage = later(async () => (await import('./page.jsx')).AdminPage);
