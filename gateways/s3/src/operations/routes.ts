import { notImplemented, S3Error } from '../errors/index.js';
import type { S3Request } from '../http/index.js';
import { checkKey } from '../store/index.js';
import { createBucket, deleteBucket, getBucketLocation, getBucketVersioning, headBucket } from './buckets.js';
import type { Operation } from './call.js';
import { copyObject, uploadPartCopy } from './copying.js';
import { deleteBucketCors, getBucketCors, putBucketCors } from './cors.js';
import { listMultipartUploads, listObjectsV1, listObjectsV2, listObjectVersions } from './listings.js';
import {
  abortMultipartUpload,
  completeMultipartUpload,
  createMultipartUpload,
  listParts,
  uploadPart,
} from './multipart.js';
import { getObject, getObjectAttributes } from './reading.js';
import { deleteTagging, getTagging, putTagging } from './tagging.js';
import { checkVersionId, deleteObject, deleteObjects, putObject } from './writing.js';

/** The name of an operation in the S3 API, and its code. */
export type Route = readonly [name: string, operation: Operation];

/** By method and subresource. COPY stands for a PUT with `x-amz-copy-source`. */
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
  'POST delete': ['DeleteObjects', deleteObjects],
  'GET cors': ['GetBucketCors', getBucketCors],
  'PUT cors': ['PutBucketCors', putBucketCors],
  'DELETE cors': ['DeleteBucketCors', deleteBucketCors],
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
  'GET attributes': ['GetObjectAttributes', getObjectAttributes],
  'GET tagging': ['GetObjectTagging', getTagging],
  'PUT tagging': ['PutObjectTagging', putTagging],
  'DELETE tagging': ['DeleteObjectTagging', deleteTagging],
  'POST uploads': ['CreateMultipartUpload', createMultipartUpload],
  'PUT uploadId': ['UploadPart', uploadPart],
  'COPY uploadId': ['UploadPartCopy', uploadPartCopy],
  'GET uploadId': ['ListParts', listParts],
  'POST uploadId': ['CompleteMultipartUpload', completeMultipartUpload],
  'DELETE uploadId': ['AbortMultipartUpload', abortMultipartUpload],
};

/** Parameters that do not choose the operation. Any other one does, so `DELETE ?policy` never deletes the bucket. */
const ARGUMENT =
  /^(x-amz-.*|x-id|response-.*|max-.*|(.*-)?marker|prefix|delimiter|encoding-type|continuation-token|start-after|fetch-owner|partNumber|versionId)$/i;

/** Headers that ask for something that would be wrong to ignore. */
const UNSUPPORTED_HEADER =
  /^x-amz-(grant-|object-lock-|(copy-source-)?server-side-encryption|write-offset-bytes|rename-source|if-match-|website-)/;
/** Canned ACLs that give nobody else access. */
const PRIVATE_ACLS = ['private', 'bucket-owner-full-control'];

/** The operation of a request to a bucket or an object. Throws for what is not implemented, and for an invalid key. */
export function routeOf(request: S3Request): Route {
  const { key, query, headers } = request;
  const method = request.method === 'PUT' && headers.has('x-amz-copy-source') ? 'COPY' : request.method;
  const subresources = [...query.keys()].filter((name) => !ARGUMENT.test(name));
  const route = (key === '' ? BUCKET_ROUTES : OBJECT_ROUTES)[[method, ...subresources].join(' ')];
  if (route === undefined || request.method === 'COPY') {
    if (subresources.length > 0) throw notImplemented(`${request.method} ?${subresources.join('&')}`);
    throw new S3Error('MethodNotAllowed', `${request.method} is not allowed on this resource.`);
  }
  if (request.method === 'PUT' && query.has('partNumber') && !query.has('uploadId')) {
    throw new S3Error('InvalidArgument', 'A part needs an uploadId.');
  }
  checkHeaders(request);
  checkVersionId(query.get('versionId'));
  if (key !== '') checkKey(key);
  return route;
}

function checkHeaders({ headers }: S3Request): void {
  for (const [name, value] of headers) {
    if (name === 'x-amz-acl' && value !== '' && !PRIVATE_ACLS.includes(value)) throw notImplemented(`The ACL ${value}`);
    if (name === 'x-amz-bucket-object-lock-enabled' && value.toLowerCase() === 'true')
      throw notImplemented('Object lock');
    if (UNSUPPORTED_HEADER.test(name)) throw notImplemented(`The header ${name}`);
  }
}
