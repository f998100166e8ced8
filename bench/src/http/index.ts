export { S3Client } from './s3.js';
export { WebHdfsClient } from './web-hdfs.js';
