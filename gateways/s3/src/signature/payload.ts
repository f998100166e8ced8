import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { assert } from '@rfs/base/assert';
import { ByteWriter } from '@rfs/base/bytes';
import {
  type ChecksumAlgorithm,
  type ContentDigest,
  EtagAndChecksumHasher,
  isWellFormedDigest,
  parseChecksumAlgorithm,
} from '../checksums/index.js';
import { notImplemented, S3Error } from '../errors/index.js';
import { malformedXml, parseIntegerField, type S3Request } from '../http/index.js';
import { ChunkedDecoder } from './chunked.js';
import type { SignatureChain } from './verifier.js';
import { UNSIGNED_PAYLOAD } from './version4.js';

const CHECKSUM = 'x-amz-checksum-';
const CHECKSUM_SETTINGS = ['algorithm', 'type', 'mode'].map((name) => CHECKSUM + name);
const UNSIGNED_CHUNKS = 'STREAMING-UNSIGNED-PAYLOAD-TRAILER';
const SIGNED_CHUNKS = ['STREAMING-AWS4-HMAC-SHA256-PAYLOAD', 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER'];

/** The checksum that a request announces. Without a value, it is in the trailer or only asked for. */
export interface DeclaredChecksum {
  readonly algorithm: ChecksumAlgorithm;
  readonly value: string | undefined;
}

/** Throws InvalidRequest when the headers name several algorithms, or an unknown one. */
export function declaredChecksum({ headers }: S3Request): DeclaredChecksum | undefined {
  const names = [...headers.keys()].filter((name) => name.startsWith(CHECKSUM) && !CHECKSUM_SETTINGS.includes(name));
  const trailer = headers.get('x-amz-trailer')?.toLowerCase();
  if (trailer !== undefined) names.push(trailer);
  const requestedAlgorithm = headers.get('x-amz-sdk-checksum-algorithm') ?? headers.get('x-amz-checksum-algorithm');
  const [name] = names;
  if (name === undefined)
    return requestedAlgorithm === undefined
      ? undefined
      : { algorithm: parseChecksumAlgorithm(requestedAlgorithm), value: undefined };
  const algorithm = parseChecksumAlgorithm(name.slice(CHECKSUM.length));
  if (
    names.length > 1 ||
    (requestedAlgorithm !== undefined && parseChecksumAlgorithm(requestedAlgorithm) !== algorithm)
  ) {
    throw new S3Error('InvalidRequest', 'A request may have a checksum of only one algorithm.');
  }
  return { algorithm, value: headers.get(name) };
}

/** The body of a request. It can be read once. */
export class RequestPayload {
  private readonly request: S3Request;
  /** The SHA-256 of the body in hex, or a payload mode such as UNSIGNED-PAYLOAD. */
  private readonly payloadHash: string;
  private readonly body: () => AsyncIterable<Buffer>;
  private readonly decoder: ChunkedDecoder | undefined;
  private verified: ContentDigest | undefined;

  /** @param chain undefined for a request without a signature of Version 4 */
  constructor(request: S3Request, chain: SignatureChain | undefined, body: () => AsyncIterable<Buffer>) {
    this.request = request;
    this.body = body;
    const payloadHash = chain?.payloadHash ?? request.headers.get('x-amz-content-sha256') ?? UNSIGNED_PAYLOAD;
    this.payloadHash = payloadHash;
    if (payloadHash === UNSIGNED_CHUNKS) this.decoder = new ChunkedDecoder(undefined);
    else if (chain !== undefined && SIGNED_CHUNKS.includes(payloadHash)) this.decoder = new ChunkedDecoder(chain);
    else if (payloadHash.startsWith('STREAMING-AWS4-ECDSA')) throw notImplemented('Signature Version 4A');
    else if (payloadHash !== UNSIGNED_PAYLOAD && !/^[\da-f]{64}$/.test(payloadHash)) {
      throw new S3Error('InvalidArgument', 'x-amz-content-sha256 must be a SHA-256, UNSIGNED-PAYLOAD or STREAMING-*.');
    } else if (request.headers.has('x-amz-trailer')) {
      throw new S3Error('InvalidRequest', 'A trailer needs a STREAMING-* value in x-amz-content-sha256.');
    }
  }

  /** The announced length without framing. */
  get lengthBytes(): number | undefined {
    return parseIntegerField(this.request.headers, this.decoder ? 'x-amz-decoded-content-length' : 'content-length');
  }

  /** The digest of the whole body. Available after the body was read. */
  get digest(): ContentDigest {
    assert(this.verified !== undefined, 'the body was not read');
    return this.verified;
  }

  /** The data of an object or a part. The loop ends without an error only if length, signatures and checksums are right. */
  data(maxBytes: number, checksum: DeclaredChecksum | undefined): AsyncIterable<Uint8Array> {
    const { lengthBytes } = this;
    if (lengthBytes === undefined) throw new S3Error('MissingContentLength', 'The length of the body is missing.');
    if (lengthBytes > maxBytes) throw new S3Error('EntityTooLarge', `One request may have at most ${maxBytes} bytes.`);
    const tooLong = () => new S3Error('IncompleteBody', `The body has more than the announced ${lengthBytes} bytes.`);
    this.checkHeaders(checksum);
    return this.read(lengthBytes, tooLong, checksum);
  }

  /** The text of a body that is XML. */
  async xml(maxBytes: number, checksum: DeclaredChecksum | undefined): Promise<string> {
    const tooLong = () => new S3Error('MaxMessageLengthExceeded', `The XML may have at most ${maxBytes} bytes.`);
    if ((this.lengthBytes ?? 0) > maxBytes) throw tooLong();
    this.checkHeaders(checksum);
    const writer = new ByteWriter(1024);
    for await (const piece of this.read(maxBytes, tooLong, checksum)) writer.bytes(piece);
    const bytes = Buffer.from(writer.copy());
    if (!isUtf8(bytes)) throw malformedXml('it is not UTF-8');
    return bytes.toString();
  }

  private checkHeaders(checksum: DeclaredChecksum | undefined): void {
    const md5 = this.request.headers.get('content-md5');
    if (md5 !== undefined && !isWellFormedDigest('MD5', md5))
      throw new S3Error('InvalidDigest', 'Content-MD5 is not an MD5 in base64.');
    if (checksum?.value !== undefined && !isWellFormedDigest(checksum.algorithm, checksum.value)) {
      throw new S3Error('InvalidRequest', `The checksum is not a ${checksum.algorithm} in base64.`);
    }
  }

  private async *read(maxBytes: number, tooLong: () => S3Error, checksum: DeclaredChecksum | undefined) {
    const { decoder, payloadHash } = this;
    const sha256 = decoder || payloadHash === UNSIGNED_PAYLOAD ? undefined : createHash('sha256');
    const digester = await EtagAndChecksumHasher.start(checksum?.algorithm);
    let readBytes = 0;
    for await (const bytes of this.body()) {
      for (const piece of decoder?.push(bytes) ?? [bytes]) {
        readBytes += piece.length;
        if (readBytes > maxBytes) throw tooLong();
        sha256?.update(piece);
        digester.update(piece);
        yield piece;
      }
    }
    const trailers = decoder?.finish();
    if (readBytes !== (this.lengthBytes ?? readBytes)) {
      throw new S3Error(
        'IncompleteBody',
        `The body has ${readBytes} bytes, and not the announced ${this.lengthBytes}.`,
      );
    }
    if (sha256 !== undefined && sha256.digest('hex') !== payloadHash) {
      throw new S3Error('XAmzContentSHA256Mismatch', 'The body does not have the SHA-256 in x-amz-content-sha256.');
    }
    this.verify(digester.digest(), this.trailerIn(trailers) ?? (await this.expectedValueOf(checksum)));
  }

  /**
   * AWS's SDK for JavaScript presigns an upload before it has the body, and puts the checksum of no bytes into the URL.
   * AWS ignores all checksums in a URL, and rfs only that one.
   */
  private async expectedValueOf(checksum: DeclaredChecksum | undefined): Promise<string | undefined> {
    if (checksum === undefined) return undefined;
    const { algorithm, value } = checksum;
    if (value === undefined || this.request.query.get(CHECKSUM + algorithm.toLowerCase()) !== value) return value;
    return (await EtagAndChecksumHasher.start(algorithm)).digest().checksum?.value === value ? undefined : value;
  }

  private trailerIn(trailers: ReadonlyMap<string, string> = new Map()): string | undefined {
    const name = this.request.headers.get('x-amz-trailer')?.toLowerCase();
    const value = name === undefined ? undefined : trailers.get(name);
    if (name === undefined ? trailers.size === 0 : trailers.size === 1 && value !== undefined) return value;
    throw new S3Error('MalformedTrailerError', 'The trailer is not the one that x-amz-trailer announces.');
  }

  private verify(digest: ContentDigest, checksum: string | undefined): void {
    const md5 = this.request.headers.get('content-md5');
    if (md5 !== undefined && Buffer.from(md5, 'base64').toString('hex') !== digest.etag) {
      throw new S3Error('BadDigest', 'The body does not have the MD5 in Content-MD5.');
    }
    if (checksum !== undefined && checksum !== digest.checksum?.value) {
      throw new S3Error('BadDigest', `The body does not have the given ${digest.checksum?.algorithm}.`);
    }
    this.verified = digest;
  }
}
