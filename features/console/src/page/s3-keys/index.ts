import { later } from '../parts/index.js';

export const S3KeysPage = later(async () => (await import('./page.jsx')).S3KeysPage);
