import { SaslError } from './security-layer.js';

/** RFC 2831 allows 4096 bytes for a response, which is too little for a token with 200 groups. */
const MAX_MESSAGE_BYTES = 8192;
const DEFAULT_BUFFER_BYTES = 65536;
/** A smaller buffer would make us wrap a few bytes at a time. */
const MIN_BUFFER_BYTES = 1024;

/** Writes a value in quotes. */
export const quoteDirectiveValue = (value: string): string => `"${value.replace(/["\\]/g, '\\$&')}"`;

/** A message of DIGEST-MD5: `name=value` or `name="value"`, separated by commas. Each character stands for a byte. */
export class DigestDirectives {
  private readonly values = new Map<string, string>();

  /** Throws SaslError. */
  constructor(message: Uint8Array) {
    if (message.length > MAX_MESSAGE_BYTES) throw new SaslError(`DIGEST-MD5: a message of ${message.length} bytes`);
    const text = Buffer.from(message).toString('latin1');
    const directive = /[\s,]*([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]+))\s*(?:,[\s,]*|$)/sy;
    while (directive.lastIndex < text.length) {
      const match = directive.exec(text);
      if (match === null) throw new SaslError('DIGEST-MD5: a message is malformed');
      const name = (match[1] as string).toLowerCase();
      if (this.values.has(name)) throw new SaslError('DIGEST-MD5: a message has the same directive twice');
      this.values.set(name, match[3] ?? (match[2] as string).replace(/\\(.)/gs, '$1'));
    }
  }

  optional(name: string): string | undefined {
    return this.values.get(name);
  }

  /** Throws SaslError if the directive is missing. */
  required(name: string): string {
    const value = this.values.get(name);
    if (value === undefined) throw new SaslError(`DIGEST-MD5: a message has no ${name}`);
    return value;
  }

  /** The items of a value such as "auth,auth-int". */
  list(name: string): string[] | undefined {
    return this.values.get(name)?.split(/[\s,]+/);
  }

  /** The longest wrapped message that the sender accepts. Throws SaslError. */
  get bufferBytes(): number {
    const bytes = Number(this.values.get('maxbuf') ?? DEFAULT_BUFFER_BYTES);
    if (!Number.isInteger(bytes) || bytes < MIN_BUFFER_BYTES) throw new SaslError('DIGEST-MD5: maxbuf is not usable');
    return Math.min(bytes, DEFAULT_BUFFER_BYTES);
  }
}
