import { notImplemented, S3Error } from '../errors/index.js';
import type { S3Request } from '../http/index.js';
import { checkObjectKey, isServedBucketName, isValidObjectKey, noSuchKey } from '../store/index.js';
import { getAcl, putAcl } from './acls.js';
import {
  createBucket,
  deleteBucket,
  getBucketLocation,
  getBucketVersioning,
  headBucket,
  listBuckets,
} from './buckets.js';
import type { LargeXmlRule, S3OperationHandler } from './call.js';
import { copyObject, uploadPartCopy } from './copying.js';
import { deleteBucketCors, getBucketCors, putBucketCors } from './cors.js';
import { rejectUnsupportedFields } from './field-checks.js';
import { deleteBucketLifecycle, getBucketLifecycle, putBucketLifecycle } from './lifecycle.js';
import { listMultipartUploads, listObjectsV1, listObjectsV2, listObjectVersions } from './listings.js';
import {
  abortMultipartUpload,
  completeMultipartUpload,
  createMultipartUpload,
  LIST_OF_PARTS,
  listParts,
  uploadPart,
} from './multipart.js';
import { getObject, getObjectAttributes } from './reading.js';
import { COMMON_FIELD_RULES, FIELD_RULES_BY_OPERATION, type OperationName } from './request-fields.js';
import { deleteTagging, getTagging, putTagging } from './tagging.js';
import { checkVersionId, deleteObject, deleteObjects, LIST_OF_KEYS, putObject } from './writing.js';

/** The name of an operation in the S3 API, and its code. */
type Route = readonly [name: OperationName, operation: S3OperationHandler, largeXml?: LargeXmlRule];

/** By method and subresource. COPY stands for a PUT with `x-amz-copy-source`. */
const SERVICE_ROUTES: Readonly<Record<string, Route>> = { GET: ['ListBuckets', listBuckets] };

const BUCKET_ROUTES: Readonly<Record<string, Route>> = {
  PUT: ['CreateBucket', createBucket],
  HEAD: ['HeadBucket', headBucket],
  DELETE: ['DeleteBucket', deleteBucket],
  GET: ['ListObjects', listObjectsV1],
  'GET list-type': ['ListObjectsV2', listObjectsV2],
  'GET versions': ['ListObjectVersions', listObjectVersions],
  'GET uploads': ['ListMultipartUploads', listMultipartUploads],
  'GET location': ['GetBucketLocation', getBucketLocation],
  'GET versioning': ['GetBucketVersioning', getBucketVersioning],
  'POST delete': ['DeleteObjects', deleteObjects, LIST_OF_KEYS],
  'GET acl': ['GetBucketAcl', getAcl],
  'PUT acl': ['PutBucketAcl', putAcl],
  'GET cors': ['GetBucketCors', getBucketCors],
  'PUT cors': ['PutBucketCors', putBucketCors],
  'DELETE cors': ['DeleteBucketCors', deleteBucketCors],
  'GET lifecycle': ['GetBucketLifecycleConfiguration', getBucketLifecycle],
  'PUT lifecycle': ['PutBucketLifecycleConfiguration', putBucketLifecycle],
  'DELETE lifecycle': ['DeleteBucketLifecycle', deleteBucketLifecycle],
  'GET tagging': ['GetBucketTagging', getTagging],
  'PUT tagging': ['PutBucketTagging', putTagging],
  'DELETE tagging': ['DeleteBucketTagging', deleteTagging],
};

const OBJECT_ROUTES: Readonly<Record<string, Route>> = {
  GET: ['GetObject', getObject],
  HEAD: ['HeadObject', getObject],
  PUT: ['PutObject', putObject],
  COPY: ['CopyObject', copyObject],
  DELETE: ['DeleteObject', deleteObject],
  'GET acl': ['GetObjectAcl', getAcl],
  'PUT acl': ['PutObjectAcl', putAcl],
  'GET attributes': ['GetObjectAttributes', getObjectAttributes],
  'GET tagging': ['GetObjectTagging', getTagging],
  'PUT tagging': ['PutObjectTagging', putTagging],
  'DELETE tagging': ['DeleteObjectTagging', deleteTagging],
  'POST uploads': ['CreateMultipartUpload', createMultipartUpload],
  'PUT uploadId': ['UploadPart', uploadPart],
  'COPY uploadId': ['UploadPartCopy', uploadPartCopy],
  'GET uploadId': ['ListParts', listParts],
  'POST uploadId': ['CompleteMultipartUpload', completeMultipartUpload, LIST_OF_PARTS],
  'DELETE uploadId': ['AbortMultipartUpload', abortMultipartUpload],
};

/** All routes, by the kind of resource that they address. */
export const S3_ROUTES = { service: SERVICE_ROUTES, bucket: BUCKET_ROUTES, object: OBJECT_ROUTES };

/**
 * Query parameters that do not select the operation. Any other parameter does, so `DELETE ?policy` never deletes the
 * bucket.
 */
const ARGUMENTS = new Set([COMMON_FIELD_RULES, ...Object.values(FIELD_RULES_BY_OPERATION)].flatMap(Object.keys));
/** These parameters of a presigned URL stand for headers. */
const HEADER_PARAMETER = /^x-amz-/i;
const LOOKUPS = ['GET', 'HEAD', 'DELETE'];

/** The operation of a request. Throws for an operation or a field that is not implemented, and for an invalid key. */
export function routeOf(request: S3Request): Route {
  const { bucket, key, query, headers } = request;
  const method = request.method === 'PUT' && headers.has('x-amz-copy-source') ? 'COPY' : request.method;
  const parameters = [...query.keys()].filter((name) => !HEADER_PARAMETER.test(name));
  const subresources = parameters.filter((name) => !ARGUMENTS.has(`?${name}`));
  const routes = S3_ROUTES[key !== '' ? 'object' : bucket !== '' ? 'bucket' : 'service'];
  if (bucket === '' && key !== '') throw new S3Error('InvalidBucketName', 'The request names a key, but no bucket.');
  const route = routes[[method, ...subresources].join(' ')];
  if (route === undefined || request.method === 'COPY') {
    if (subresources.length > 0) throw notImplemented(`${request.method} ?${subresources.join('&')}`);
    throw new S3Error('MethodNotAllowed', `${request.method} is not allowed on this resource.`);
  }
  if (request.method === 'PUT' && query.has('partNumber') && !query.has('uploadId')) {
    throw new S3Error('InvalidArgument', 'A part needs an uploadId.');
  }
  rejectUnsupportedFields(
    route[0],
    request,
    parameters.filter((name) => !subresources.includes(name)),
  );
  checkVersionId(query.get('versionId'));
  // Clients check whether a name exists before they use it, and treat any status other than 404 as a failure.
  if (LOOKUPS.includes(method)) {
    if (bucket !== '' && !isServedBucketName(bucket))
      throw new S3Error('NoSuchBucket', `No bucket can be named "${bucket}".`);
    if (key !== '' && !isValidObjectKey(key)) throw noSuchKey(key);
  } else if (key !== '') checkObjectKey(key);
  return route;
}
