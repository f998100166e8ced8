export { BUCKET_COUNT, BucketHashes, BucketSet, bucketOf, UNSETTLED_STAMPS } from './buckets.js';
