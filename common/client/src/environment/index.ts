export { type ClientConfig, type ClientSources, DEFAULT_NAMENODE, findClientConfig } from './client-config.js';
export { openClient } from './open-client.js';
