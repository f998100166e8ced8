export { S3Client } from './s3.js';
export { WebHdfs } from './web-hdfs.js';
