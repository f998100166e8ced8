import type { Exchange, Reply, S3Request } from '../http/index.js';
import { declaredChecksum, type Payload } from '../signature/index.js';
import type { Bucket } from '../store/index.js';
import type { XmlElement } from '../xml/index.js';

/** A request to a bucket or an object, whose signature and key are checked. */
export interface Call {
  readonly request: S3Request;
  readonly payload: Payload;
  readonly exchange: Exchange;
  /** It acts with the caller's rights. */
  readonly bucket: Bucket;
  readonly user: string;
  readonly region: string;
}

export type Operation = (call: Call) => Promise<Reply>;

export const NO_CONTENT: Reply = { status: 204 };

/** The size limit of a document that is not a list of keys or parts. */
const MAX_XML_BYTES = 64 << 10;

/** The body as a document with this root, checked against its checksum. */
export function documentOf({ payload, request }: Call, root: string, maxBytes = MAX_XML_BYTES): Promise<XmlElement> {
  return payload.xml(root, maxBytes, declaredChecksum(request));
}
