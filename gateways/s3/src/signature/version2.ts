import { createHmac, timingSafeEqual } from 'node:crypto';
import { S3Error } from '../errors/index.js';
import { asHeaderValue, type S3Request, uriEncodePath } from '../http/index.js';
import { headersInQuery, signatureMismatch } from './verifier.js';

/**
 * The fields of a presigned URL of Signature Version 2, not yet verified. boto3 and s3fs create such URLs by default.
 */
export interface SigV2Fields {
  readonly accessKeyId: string;
  /** In seconds since 1970. */
  readonly expires: string;
  readonly signature: string;
}

/** The parameters that are signed, of those that the gateway knows (S3 user guide, "Constructing the CanonicalizedResource"). */
const SUBRESOURCE =
  /^(acl|cors|delete|lifecycle|location|partNumber|response-.*|tagging|uploadId|uploads|versionId|versioning|versions)$/;
/** The standard headers that are signed. boto3 puts them into the URL too. */
const CONTENT_HEADERS = ['content-md5', 'content-type'];

/** Reads the claim of a URL with `AWSAccessKeyId`, and checks that it has not expired. */
export function parseSigV2Fields({ query }: S3Request, nowMs: number): SigV2Fields {
  const [accessKeyId, expires = '', signature] = ['AWSAccessKeyId', 'Expires', 'Signature'].map((name) =>
    query.get(name),
  );
  if (!accessKeyId || !signature || !/^\d{1,12}$/.test(expires))
    throw new S3Error('AccessDenied', 'The presigned URL must have AWSAccessKeyId, Expires and Signature.');
  if (nowMs > Number(expires) * 1000) throw new S3Error('AccessDenied', 'Request has expired');
  return { accessKeyId, expires, signature };
}

/**
 * Throws unless the holder of the secret has signed the request. Parameters that stand for headers are added to the
 * request's headers.
 */
export function verifySigV2(request: S3Request, { expires, signature }: SigV2Fields, secretKey: string): void {
  const { method, bucket, key, query, headers } = request;
  for (const name of CONTENT_HEADERS) {
    const value = query.get(name);
    if (value !== undefined && !headers.has(name)) headers.set(name, asHeaderValue(value));
  }
  for (const [name, value] of headersInQuery(request)) headers.set(name, value);
  const own = [...headers.keys()].filter((name) => name.startsWith('x-amz-')).sort();
  const lines = [
    ...[method, ...CONTENT_HEADERS.map((name) => headers.get(name) ?? ''), expires],
    ...own.map((name) => `${name}:${headers.get(name)}`),
  ];
  const subresources = [...query.keys()].filter((name) => SUBRESOURCE.test(name)).sort();
  const search = subresources.map((name) => (query.get(name) ? `${name}=${query.get(name)}` : name)).join('&');
  // Clients differ in whether the path of a bucket ends with a slash.
  const paths = key === '' ? [`/${bucket}`, `/${bucket}/`] : [`/${bucket}/${key}`];
  const given = Buffer.from(signature);
  const isSigned = (path: string): boolean => {
    const text = [...lines, uriEncodePath(path) + asHeaderValue(search && `?${search}`)].join('\n');
    const expected = Buffer.from(createHmac('sha1', secretKey).update(text, 'latin1').digest('base64'));
    return given.length === expected.length && timingSafeEqual(given, expected);
  };
  if (!paths.some(isSigned)) throw signatureMismatch();
}
