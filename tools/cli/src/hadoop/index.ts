export type { ClientConfig } from '@rfs/client/environment';
export { type GenericOptions, takeGenericOptions } from '../generic-options.js';
export { clientConfig } from './client-config.js';
export { openMetadataExportClient } from './export-client.js';
export { resolveAuthorityAndPath } from './locate.js';
