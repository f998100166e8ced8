import { createHash, type Hash } from 'node:crypto';
import { S3Error } from '../errors/index.js';
import { splitOnce } from '../http/index.js';
import type { SignatureChain } from './verifier.js';

const LINE_FEED = 0x0a;
const MAX_LINE_BYTES = 256;
const MAX_TRAILER_LINES = 8;
const TRAILER_SIGNATURE = 'x-amz-trailer-signature';

/**
 * Removes the framing from an `aws-chunked` body: `SIZE[;chunk-signature=HEX] CRLF DATA CRLF`, a last chunk of size 0,
 * and trailers. Data is returned before its signature is checked, so it must not be published before `finish`.
 */
export class ChunkedDecoder {
  private readonly chain: SignatureChain | undefined;
  private readonly trailers = new Map<string, string>();
  private state: 'size' | 'data' | 'end of data' | 'trailers' = 'size';
  private line = '';
  private leftBytes = 0;
  private trailerLines = 0;
  private signature = '';
  private hash: Hash | undefined;

  /** @param chain undefined when the chunks are not signed */
  constructor(chain: SignatureChain | undefined) {
    this.chain = chain;
  }

  /** Decodes the next bytes of the body, and yields the data in them. */
  *push(bytes: Buffer): Generator<Buffer, void> {
    for (let at = 0; at < bytes.length;) {
      if (this.state === 'data') {
        const data = bytes.subarray(at, at + this.leftBytes);
        at += data.length;
        this.leftBytes -= data.length;
        this.hash?.update(data);
        if (this.leftBytes === 0) this.endChunk('end of data');
        yield data;
        continue;
      }
      const found = bytes.indexOf(LINE_FEED, at);
      const end = found < 0 ? bytes.length : found;
      if (this.line.length + end - at > MAX_LINE_BYTES) throw malformed('has a line that is too long');
      this.line += bytes.toString('latin1', at, end);
      at = end + 1;
      if (found >= 0) this.endLine();
    }
  }

  /** Called at the end of the body. Returns the trailers by lower-case name. */
  finish(): ReadonlyMap<string, string> {
    const { trailers, chain } = this;
    if (this.state !== 'trailers' || this.line !== '') throw malformed('ends before its last chunk');
    const signature = trailers.get(TRAILER_SIGNATURE) ?? '';
    trailers.delete(TRAILER_SIGNATURE);
    if (trailers.size > 0)
      chain?.verifyTrailer([...trailers].map(([name, value]) => `${name}:${value}\n`).join(''), signature);
    return trailers;
  }

  private endLine(): void {
    const line = this.line.replace(/\r$/, '');
    this.line = '';
    if (this.state === 'size') this.startChunk(line);
    else if (this.state === 'trailers') this.addTrailer(line);
    else if (line === '') this.state = 'size';
    else throw malformed('has a chunk that is longer than it says');
  }

  private startChunk(line: string): void {
    const [size, signature] = splitOnce(line, ';chunk-signature=');
    if (!/^[\da-f]{1,12}$/i.test(size)) throw malformed('has an invalid chunk size');
    this.leftBytes = Number.parseInt(size, 16);
    this.signature = signature;
    this.hash = this.chain && createHash('sha256');
    if (this.leftBytes === 0) this.endChunk('trailers');
    else this.state = 'data';
  }

  private endChunk(next: 'end of data' | 'trailers'): void {
    if (this.hash !== undefined) this.chain?.verifyChunk(this.hash.digest('hex'), this.signature);
    this.state = next;
  }

  /** Parses a trailer line. Empty lines are ignored, because SDKs differ in where they send them. */
  private addTrailer(line: string): void {
    if (++this.trailerLines > MAX_TRAILER_LINES) throw new S3Error('MalformedTrailerError', 'The trailer is too long.');
    const [name, value] = splitOnce(line, ':');
    if (line !== '') this.trailers.set(name.trim().toLowerCase(), value.trim());
  }
}

function malformed(why: string): S3Error {
  return new S3Error('IncompleteBody', `The aws-chunked body ${why}.`);
}
