import { later } from '../parts/index.js';

export const FederationPage = later(async () => (await import('./page.jsx')).FederationPage);
