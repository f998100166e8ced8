import type { Failure } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '../exceptions/index.js';
import type { XAttrProto } from '../messages/index.js';

/** The names, indexed by the numbers of XAttrNamespaceProto. */
const NAMESPACES = ['user', 'trusted', 'security', 'system', 'raw'];

/** The text formats for values (XAttrCodec). */
export type XAttrEncoding = 'TEXT' | 'HEX' | 'BASE64';

/** The text of a name with its namespace, such as "user.name" (XAttrHelper.getPrefixedName). */
export function formatXAttrName({ namespace, name }: { readonly namespace: number; readonly name: string }): string {
  return `${NAMESPACES[namespace]}.${name}`;
}

/** Parses a name such as "user.name" into an attribute, with or without a value (XAttrHelper.buildXAttr). */
export function parseXAttrName(text: string, value?: Uint8Array): XAttrProto | Failure<ExceptionCode> {
  const dot = text.indexOf('.');
  const namespace = NAMESPACES.indexOf(text.slice(0, Math.max(dot, 0)).toLowerCase());
  if (dot >= 3 && dot === text.length - 1) {
    return failure('HadoopIllegalArgumentException', 'XAttr name cannot be empty.');
  }
  if (namespace < 0) {
    const why = "An XAttr name must be prefixed with user/trusted/security/system/raw, followed by a '.'";
    return failure('HadoopIllegalArgumentException', why);
  }
  return { namespace: namespace as XAttrProto['namespace'], name: text.slice(dot + 1), value };
}

/**
 * Decodes a value that a user typed: 0x and hexadecimal digits, 0s and base64, or text with or without quotes
 * (XAttrCodec.decodeValue).
 */
export function decodeXAttrValue(text: string): Uint8Array | Failure<ExceptionCode> {
  if (text.length >= 2 && text.startsWith('"') && text.endsWith('"')) return Buffer.from(text.slice(1, -1), 'utf8');
  const head = text.slice(0, 2).toLowerCase();
  if (head === '0x') return decodeHex(text.slice(2));
  return head === '0s' ? Buffer.from(text.slice(2), 'base64') : Buffer.from(text, 'utf8');
}

/** The error messages are those of the library that Hadoop uses for decoding. */
function decodeHex(digits: string): Uint8Array | Failure<ExceptionCode> {
  const refuse = (why: string) => failure('IOException', `org.apache.commons.codec.DecoderException: ${why}`);
  if (digits.length % 2 !== 0) return refuse('Odd number of characters.');
  const wrong = digits.search(/[^0-9a-f]/i);
  if (wrong >= 0) return refuse(`Illegal hexadecimal character ${digits[wrong]} at index ${wrong}`);
  return Buffer.from(digits, 'hex');
}

/** XAttrCodec.encodeValue */
export function encodeXAttrValue(value: Uint8Array, encoding: XAttrEncoding): string {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  if (encoding === 'HEX') return `0x${bytes.toString('hex')}`;
  return encoding === 'BASE64' ? `0s${bytes.toString('base64')}` : `"${bytes.toString('utf8')}"`;
}
