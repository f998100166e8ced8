export type { ClientConfig } from '@rfs/client/environment';
export { type GenericOptions, takeGeneric } from '../generic-options.js';
export { clientConfig } from './client-config.js';
export { exportClient } from './export-client.js';
export { locate } from './locate.js';
