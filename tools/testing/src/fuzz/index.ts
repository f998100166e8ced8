export { S3Fuzzer } from './s3-fuzzer.js';
