import { lazyComponent } from '../shared/index.js';

export const DatanodesPage = lazyComponent(async () => (await import('./page.jsx')).DatanodesPage);
export { datanodeHealthOf, formatDatanodeState, usedSpaceRatio } from './health.js';
