export { notImplemented, S3Error } from './errors.js';
export { isRefusal, succeeds, toS3Error } from './hdfs.js';
