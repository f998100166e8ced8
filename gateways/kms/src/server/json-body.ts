import type { IncomingMessage } from 'node:http';
import { ByteWriter } from '@rfs/base/bytes';
import { FailureError } from '@rfs/base/failure';
import { failure, refusalError } from '@rfs/protocol/exceptions';

/** Decoded values need many times the memory of their text. The largest batch of EDEKs has 80,000. */
const MAX_VALUES = 200_000;

/** The refusal of a body that exceeds its limit. */
export class BodyTooLarge extends FailureError {
  constructor(maxBytes: number) {
    super(failure('IllegalArgumentException', `The body of this request may have at most ${maxBytes} bytes`));
  }
}

/** Reads and decodes the body of a request. Returns undefined for an empty body. Throws FailureError. */
export async function readJsonBody(request: IncomingMessage, maxBytes: number): Promise<unknown> {
  if (Number(request.headers['content-length']) > maxBytes) throw new BodyTooLarge(maxBytes);
  const body = new ByteWriter(1024);
  let bytes = 0;
  try {
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      bytes += chunk.length;
      if (bytes > maxBytes) break;
      body.bytes(chunk);
    }
  } catch {
    throw refusalError('IllegalArgumentException', 'The connection was closed before the end of the body');
  }
  if (bytes > maxBytes) throw new BodyTooLarge(maxBytes);
  const text = new TextDecoder().decode(body.copy());
  if (text.split(/[,[{]/, MAX_VALUES + 1).length > MAX_VALUES) {
    throw refusalError('IllegalArgumentException', `The body may have at most ${MAX_VALUES} values`);
  }
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    // The parser's message would quote the body, which may contain key material.
    throw refusalError('IllegalArgumentException', 'The request has a body that is not JSON');
  }
}
