export type { DataTransferConnection } from './connection.js';
export { connectToDatanode, locateFirstBlock, readFirstBlock, writeSingleBlockFile } from './files.js';
