export { notImplemented, S3Error } from './errors.js';
export { isRefusal, isUnavailable, succeeds, toS3Error } from './hdfs.js';
