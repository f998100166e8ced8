export { type ClientConfig, type ClientConfigSources, DEFAULT_NAMENODE, findClientConfig } from './client-config.js';
export { openClient } from './open-client.js';
