import { lazyComponent } from '../shared/index.js';

export const S3KeysPage = lazyComponent(async () => (await import('./page.jsx')).S3KeysPage);
