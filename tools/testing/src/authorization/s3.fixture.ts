import type { S3, S3ServiceException } from '@aws-sdk/client-s3';
import type { OperationName } from '@rfs/s3/operations';
import { type AccessResult, captureAccessResult } from './access-result.fixture.js';
import { type AuthzCase, type AuthzCases, createAuthzCaseBuilders, EXEMPT_NO_FILE_ACCESS } from './case.fixture.js';
import type { AuthzHarness } from './harness.fixture.js';
import {
  KNOWN_FILE_NAME,
  type ProtectedTree,
  SAMPLE_S3_CORS,
  SAMPLE_S3_LIFECYCLE,
  SAMPLE_S3_TAGGING,
} from './tree.fixture.js';

const isDenial = (error: Error): boolean => (error as S3ServiceException).$metadata?.httpStatusCode === 403;

async function send(harness: AuthzHarness, call: (s3: S3) => Promise<unknown>): Promise<AccessResult> {
  const answer = await captureAccessResult(call(harness.user.s3), isDenial);
  // DeleteObjects has the refusal in its response.
  return answer.text.includes('AccessDenied') ? { ...answer, outcome: 'denied' } : answer;
}

const { read, change, filtered } = createAuthzCaseBuilders(send);
const ofBucket = (row: AuthzCase): AuthzCase => ({ ...row, needsBucket: true });
const bucket = ({ object: { Bucket } }: ProtectedTree) => ({ Bucket });
/** A listing of the directory. */
const prefixed = (tree: ProtectedTree) => ({
  ...bucket(tree),
  Prefix: tree.object.Key.slice(0, -KNOWN_FILE_NAME.length),
});
/** A copy from the file to the directory in which the user may write. */
const copy = ({ dir, out }: ProtectedTree) => ({
  Bucket: 'out',
  Key: `${out.slice('/out/'.length)}/copy`,
  CopySource: `${dir}/${KNOWN_FILE_NAME}`,
});

async function uploadCopy(s3: S3, tree: ProtectedTree): Promise<unknown> {
  const { CopySource, ...target } = copy(tree);
  const upload = { ...target, UploadId: (await s3.createMultipartUpload(target)).UploadId };
  return s3.uploadPartCopy({ ...upload, CopySource, PartNumber: 1 }).finally(() => s3.abortMultipartUpload(upload));
}

/** The compiler requires an entry for each operation of the gateway. */
export const S3_AUTHZ_CASES: AuthzCases<OperationName> = {
  GetObject: read('file', (t) => async (s3) => (await s3.getObject(t.object)).Body?.transformToString(), 'content'),
  HeadObject: read('status', (t) => (s3) => s3.headObject(t.object)),
  GetObjectAttributes: read(
    'status',
    (t) => (s3) => s3.getObjectAttributes({ ...t.object, ObjectAttributes: ['ETag'] }),
  ),
  GetObjectTagging: read('file', (t) => (s3) => s3.getObjectTagging(t.object), 'attribute'),
  GetObjectAcl: read('status', (t) => (s3) => s3.getObjectAcl(t.object)),
  ListParts: read('file', (t) => (s3) => s3.listParts(t.upload)),
  ListObjects: read('directory', (t) => (s3) => s3.listObjects(prefixed(t)), 'name'),
  ListObjectsV2: filtered((t) => (s3) => s3.listObjectsV2(bucket(t)), 'name'),
  ListObjectVersions: read('directory', (t) => (s3) => s3.listObjectVersions(prefixed(t)), 'name'),
  ListMultipartUploads: filtered((t) => (s3) => s3.listMultipartUploads(prefixed(t))),
  ListBuckets: filtered(() => (s3) => s3.listBuckets()),

  PutObject: change('file', (t) => (s3) => s3.putObject({ ...t.object, Body: 'new' })),
  CopyObject: change('file', (t) => (s3) => s3.copyObject(copy(t))),
  UploadPartCopy: change('file', (t) => (s3) => uploadCopy(s3, t)),
  UploadPart: change('file', (t) => (s3) => s3.uploadPart({ ...t.upload, PartNumber: 2, Body: 'new' })),
  AbortMultipartUpload: change('file', (t) => (s3) => s3.abortMultipartUpload(t.upload)),
  CompleteMultipartUpload: change(
    'file',
    (t) => (s3) => s3.completeMultipartUpload({ ...t.upload, MultipartUpload: { Parts: t.parts } }),
  ),
  PutObjectTagging: change('file', (t) => (s3) => s3.putObjectTagging({ ...t.object, ...SAMPLE_S3_TAGGING })),
  DeleteObjectTagging: change('file', (t) => (s3) => s3.deleteObjectTagging(t.object)),
  PutObjectAcl: change('status', (t) => (s3) => s3.putObjectAcl({ ...t.object, ACL: 'authenticated-read' })),
  CreateMultipartUpload: change('directory', (t) => (s3) => s3.createMultipartUpload(t.object)),
  DeleteObject: change('directory', (t) => (s3) => s3.deleteObject(t.object)),
  DeleteObjects: change(
    'directory',
    (t) => (s3) => s3.deleteObjects({ ...bucket(t), Delete: { Objects: [{ Key: t.object.Key }] } }),
  ),

  HeadBucket: ofBucket(read('directory', (t) => (s3) => s3.headBucket(bucket(t)))),
  GetBucketTagging: ofBucket(read('directory', (t) => (s3) => s3.getBucketTagging(bucket(t)))),
  GetBucketCors: ofBucket(read('directory', (t) => (s3) => s3.getBucketCors(bucket(t)))),
  GetBucketLifecycleConfiguration: ofBucket(
    read('directory', (t) => (s3) => s3.getBucketLifecycleConfiguration(bucket(t))),
  ),
  GetBucketAcl: ofBucket(filtered((t) => (s3) => s3.getBucketAcl(bucket(t)))),
  PutBucketAcl: ofBucket(change('directory', (t) => (s3) => s3.putBucketAcl({ ...bucket(t), ACL: 'private' }))),
  PutBucketTagging: ofBucket(
    change('directory', (t) => (s3) => s3.putBucketTagging({ ...bucket(t), ...SAMPLE_S3_TAGGING })),
  ),
  PutBucketCors: ofBucket(change('directory', (t) => (s3) => s3.putBucketCors({ ...bucket(t), ...SAMPLE_S3_CORS }))),
  PutBucketLifecycleConfiguration: ofBucket(
    change('directory', (t) => (s3) => s3.putBucketLifecycleConfiguration({ ...bucket(t), ...SAMPLE_S3_LIFECYCLE })),
  ),
  DeleteBucketTagging: ofBucket(change('directory', (t) => (s3) => s3.deleteBucketTagging(bucket(t)))),
  DeleteBucketCors: ofBucket(change('directory', (t) => (s3) => s3.deleteBucketCors(bucket(t)))),
  DeleteBucketLifecycle: ofBucket(change('directory', (t) => (s3) => s3.deleteBucketLifecycle(bucket(t)))),
  // The bucket exists and has entries, so these fail for everybody. They must still change and reveal nothing.
  CreateBucket: ofBucket({ ...filtered((t) => (s3) => s3.createBucket(bucket(t)).catch(String)), changes: true }),
  DeleteBucket: ofBucket({ ...filtered((t) => (s3) => s3.deleteBucket(bucket(t)).catch(String)), changes: true }),
  GetBucketLocation: EXEMPT_NO_FILE_ACCESS,
  GetBucketVersioning: EXEMPT_NO_FILE_ACCESS,
};

/** The file has the public mark, and the denials name the anonymous user too. */
export const ANONYMOUS_S3_AUTHZ_CASES: AuthzCases = {
  GetObject: {
    needs: 'file',
    changes: false,
    shows: 'content',
    async run({ cluster }, { dir }) {
      const response = await fetch(`${cluster.description.s3?.endpoint}${dir}/${KNOWN_FILE_NAME}`);
      const text = await response.text();
      return { outcome: response.status === 403 ? 'denied' : response.ok ? 'done' : text, text };
    },
  },
};
