export { S3Frames } from './s3-frames.js';
