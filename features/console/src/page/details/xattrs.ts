import { callWebHdfs } from '../api/index.js';

/**
 * The extended attributes that the user may see, by name. A value that is no text is given as Hadoop's shell takes it:
 * 0x and hexadecimal digits.
 * @throws Refusal
 */
export async function readXAttrs(path: string): Promise<ReadonlyMap<string, string>> {
  type XAttrsResponse = { readonly XAttrs: readonly { readonly name: string; readonly value: string | null }[] };
  const { XAttrs } = await callWebHdfs<XAttrsResponse>('GET', 'GETXATTRS', path, { encoding: 'hex' });
  return new Map(XAttrs.map(({ name, value }) => [name, value === null ? '' : textOrHex(value)]));
}

/** Sets an attribute to a text, or removes it. */
export function writeXAttr(path: string, name: string, text: string | undefined): Promise<unknown> {
  if (text === undefined) return callWebHdfs('PUT', 'REMOVEXATTR', path, { 'xattr.name': name });
  return callWebHdfs('PUT', 'SETXATTR', path, {
    'xattr.name': name,
    'xattr.value': `"${text}"`,
    flag: 'CREATE,REPLACE',
  });
}

function textOrHex(hex: string): string {
  const bytes = Uint8Array.from(hex.slice(2).match(/../g) ?? [], (digits) => Number.parseInt(digits, 16));
  const text = new TextDecoder().decode(bytes);
  return /[\p{Cc}\uFFFD]/u.test(text) ? hex : text;
}
