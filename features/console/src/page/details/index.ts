import { lazyComponent } from '../shared/index.js';

export const DetailsPanel = lazyComponent(async () => (await import('./panel.jsx')).DetailsPanel);
