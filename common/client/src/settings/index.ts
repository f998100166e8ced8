export { type ClientSettings, clientSettings, withMinPacketSize } from './settings.js';
