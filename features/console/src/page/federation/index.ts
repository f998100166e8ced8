import { lazyComponent } from '../shared/index.js';

export const FederationPage = lazyComponent(async () => (await import('./page.jsx')).FederationPage);
