import { later } from '../parts/index.js';

export const DatanodesPage = later(async () => (await import('./page.jsx')).DatanodesPage);
export { conditionText, fullness, healthOf } from './condition.js';
