import { later } from '../parts/index.js';

export const DetailsPanel = later(async () => (await import('./panel.jsx')).DetailsPanel);
