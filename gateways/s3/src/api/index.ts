export { isBucketName } from '../store/index.js';
export { type S3Options, s3Listener } from './listener.js';
export { RunningRequestCounter } from './running-requests.js';
