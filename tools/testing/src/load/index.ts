export { AcknowledgedLoad, type ExpectedPathExistence, type LoadChangeListener } from './acknowledged-load.js';
export { CrashTolerantNamenodeClient } from './crash-tolerant-client.js';
export { curl, curlS3SigningArgs } from './curl.js';
