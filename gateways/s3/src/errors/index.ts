export { notImplemented, S3Error } from './errors.js';
export { isClusterUnavailable, isRefusal, succeedsUnlessRefused, toS3Error } from './hdfs.js';
