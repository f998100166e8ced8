export { TikvClient } from './client.js';
