import type { IncomingMessage } from 'node:http';
import { S3Error } from '../errors/index.js';

/** The parsed request line and headers of a request. */
export interface S3Request {
  readonly method: string;
  /** Decoded, and never normalized. */
  readonly path: string;
  /** Empty for a request to the service. */
  readonly bucket: string;
  /** Empty for a request to a bucket. */
  readonly key: string;
  readonly query: ReadonlyMap<string, string>;
  /** By names in lower case. Repeated headers are joined with commas. Each character is one byte of the wire. */
  readonly headers: Map<string, string>;
}

/**
 * Throws InvalidURI.
 * @param domains a host `BUCKET.DOMAIN` names a bucket (virtual-hosted style). Otherwise the path starts with it
 */
export function parseRequest(
  { method = '', url = '', rawHeaders }: IncomingMessage,
  domains: readonly string[],
): S3Request {
  const headers = new Map<string, string>();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at]!.toLowerCase();
    const earlier = headers.get(name);
    headers.set(name, earlier === undefined ? rawHeaders[at + 1]! : `${earlier},${rawHeaders[at + 1]}`);
  }
  const [rawPath, rawQuery] = splitOnce(url, '?');
  if (!rawPath.startsWith('/')) throw new S3Error('InvalidURI', 'The path must start with a slash.');
  const path = uriDecode(rawPath);
  const query = new Map<string, string>();
  for (const [name, value] of parseQuery(rawQuery)) {
    if (query.has(name)) throw new S3Error('InvalidArgument', `The parameter ${name} is repeated.`);
    query.set(name, value);
  }
  const host = (headers.get('host') ?? '').replace(/:\d+$/, '').toLowerCase();
  const domain = domains.find((name) => host.endsWith(`.${name}`));
  const [bucket, key] =
    domain === undefined ? splitOnce(path.slice(1), '/') : [host.slice(0, -domain.length - 1), path.slice(1)];
  return { method, path, bucket, key, query, headers };
}

/** The decoded names and values of a query string. */
export function parseQuery(text: string): [string, string][] {
  return text
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => splitOnce(pair.replaceAll('+', ' '), '=').map(uriDecode) as [string, string]);
}

/** The texts before and after the first separator. Without one, the second text is empty. */
export function splitOnce(text: string, separator: string): [string, string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + separator.length)];
}

/** Throws InvalidURI unless the text is ASCII and stands for UTF-8. */
export function uriDecode(text: string): string {
  const invalid = () => new S3Error('InvalidURI', 'The URI must be percent-encoded UTF-8.');
  if (/[\x80-\uffff]/.test(text)) throw invalid();
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalid();
  }
}

/** A text as it is in `headers`: one character for each byte of its UTF-8. */
export function asHeaderValue(text: string): string {
  return Buffer.from(text).toString('latin1');
}

/** Encodes all but the unreserved characters of RFC 3986, as AWS does. */
export function uriEncode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Like `uriEncode`, but leaves slashes unencoded. */
export function uriEncodePath(path: string): string {
  return uriEncode(path).replaceAll('%2F', '/');
}

/** Parses a header or parameter as a non-negative integer. Throws InvalidArgument. */
export function parseIntegerField(values: ReadonlyMap<string, string>, name: string): number | undefined {
  const text = values.get(name);
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new S3Error('InvalidArgument', `${name} must be a non-negative integer.`);
}
