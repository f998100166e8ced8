export {
  FORCED_MISMATCH_STAMPS,
  REPORT_BUCKET_COUNT,
  ReportBucketHashes,
  ReportBucketSet,
  reportBucketOf,
} from './buckets.js';
