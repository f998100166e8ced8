import { later } from '../parts/index.js';

export const QueryPage = later(async () => (await import('./page.jsx')).QueryPage);
