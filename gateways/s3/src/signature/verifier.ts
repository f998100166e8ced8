import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { LruCache } from '@rfs/base/collections';
import { S3Error } from '../errors/index.js';
import { asHeaderValue, type S3Request, uriEncode, uriEncodePath } from '../http/index.js';
import { SIGV4_ALGORITHM, type SigV4Fields } from './version4.js';

const EMPTY_SHA256 = sha256Hex('');
const MAX_CACHED_KEYS = 1024;

/** Verifies Signature Version 4 (S3 API reference, "Authenticating Requests"). */
export class SigV4Verifier {
  /** Signing keys by scope and secret. Deriving one costs four HMACs. */
  private readonly keys = new LruCache<string, Buffer>(MAX_CACHED_KEYS);

  /**
   * Throws unless the holder of the secret has signed the request. The `x-amz-*` parameters of a presigned URL are then
   * added to the headers, for which they stand. The body is verified while it is read, with the result.
   */
  verify(request: S3Request, claim: SigV4Fields, secretKey: string): SignatureChain {
    const name = `${claim.scope}\n${secretKey}`;
    const key = this.keys.get(name) ?? claim.scope.split('/').reduce(hmac, Buffer.from(`AWS4${secretKey}`));
    const hash = sha256Hex(canonicalRequest(request, claim));
    check(key, `${SIGV4_ALGORITHM}\n${claim.time}\n${claim.scope}\n${hash}`, claim.signature);
    this.keys.set(name, key);
    checkAllSigned(request, claim);
    for (const [header, value] of headersInQuery(request)) request.headers.set(header, value);
    return new SignatureChain(key, claim);
  }
}

/** The signatures of an `aws-chunked` body. Each one covers the one before it. */
export class SignatureChain {
  readonly payloadHash: string;
  private readonly key: Buffer;
  private readonly context: string;
  private previous: string;

  constructor(key: Buffer, claim: SigV4Fields) {
    this.payloadHash = claim.payloadHash;
    this.key = key;
    this.context = `${claim.time}\n${claim.scope}`;
    this.previous = claim.signature;
  }

  /** @param hash the SHA-256 of the chunk's data, in hex */
  verifyChunk(hash: string, signature: string): void {
    check(
      this.key,
      `${SIGV4_ALGORITHM}-PAYLOAD\n${this.context}\n${this.previous}\n${EMPTY_SHA256}\n${hash}`,
      signature,
    );
    this.previous = signature;
  }

  verifyTrailer(canonical: string, signature: string): void {
    check(
      this.key,
      `${SIGV4_ALGORITHM}-TRAILER\n${this.context}\n${this.previous}\n${sha256Hex(canonical)}`,
      signature,
    );
  }
}

/** The `x-amz-*` parameters of a URL, as the headers for which they stand. Throws InvalidArgument. */
export function headersInQuery({ query }: S3Request): [string, string][] {
  const parameters = [...query].filter(([name]) => /^x-amz-/i.test(name));
  // With a line break, one parameter would be signed like two headers.
  const invalid = parameters.find(([name, value]) => /[:\n]/.test(name) || value.includes('\n'));
  if (invalid !== undefined) throw new S3Error('InvalidArgument', `The parameter ${invalid[0]} cannot be a header.`);
  return parameters.map(([name, value]) => [name.toLowerCase(), asHeaderValue(value)]);
}

export function signatureMismatch(): S3Error {
  return new S3Error('SignatureDoesNotMatch', 'The signature does not match the request. Check the secret key.');
}

function canonicalRequest({ method, path, query, headers }: S3Request, claim: SigV4Fields): string {
  const parameters = [...query]
    .filter(([name]) => name !== 'X-Amz-Signature')
    .map(([name, value]) => [uriEncode(name), uriEncode(value)] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map((pair) => pair.join('='));
  const { signedHeaders, payloadHash } = claim;
  const lines = signedHeaders.map((name) => `${name}:${(headers.get(name) ?? '').replace(/[ \t]+/g, ' ')}\n`);
  return [method, uriEncodePath(path), parameters.join('&'), lines.join(''), signedHeaders.join(';'), payloadHash].join(
    '\n',
  );
}

/**
 * Throws if `host` or an `x-amz-*` header other than `x-amz-content-sha256` is unsigned. Otherwise anyone with a
 * presigned upload URL could add `x-amz-copy-source`, and read any object.
 */
function checkAllSigned({ headers }: S3Request, { signedHeaders }: SigV4Fields): void {
  for (const name of headers.keys()) {
    const mustBeSigned = name === 'host' || (name.startsWith('x-amz-') && name !== 'x-amz-content-sha256');
    if (mustBeSigned && !signedHeaders.includes(name))
      throw new S3Error('AccessDenied', `The header ${name} is not signed.`);
  }
}

function check(key: Buffer, text: string, signature: string): void {
  if (/^[\da-f]{64}$/.test(signature) && timingSafeEqual(hmac(key, text), Buffer.from(signature, 'hex'))) return;
  throw signatureMismatch();
}

function hmac(key: Buffer, text: string): Buffer<ArrayBuffer> {
  return createHmac('sha256', key).update(text).digest();
}

function sha256Hex(text: string): string {
  return createHash('sha256').update(text, 'latin1').digest('hex');
}
