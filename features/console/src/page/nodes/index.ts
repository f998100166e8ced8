import { later } from '../parts/index.js';

export const NodePage = later(async () => (await import('./page.jsx')).NodePage);
export const BundleButton = later(async () => (await import('./bundle.jsx')).BundleButton);
