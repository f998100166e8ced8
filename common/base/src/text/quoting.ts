import { hasControlChars } from './control-characters.js';

/**
 * Quotes a string as one word of a shell command. Control characters would not survive being displayed and copied, so a
 * string with them is written as $'...' (POSIX.1-2024, section 2.2.4).
 */
export function quoteShellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  if (!hasControlChars(text)) return `'${text.replaceAll("'", "'\\''")}'`;
  // A quote is written as a byte too, so that the word stays one word in a shell that does not know $'...'.
  const escaped = [...text].map((each) => (hasControlChars(each) || "'\\".includes(each) ? octalBytes(each) : each));
  return `$'${escaped.join('')}'`;
}

/** A pattern for `rfs fs` that matches only this path (GlobPattern). */
export function escapeGlob(path: string): string {
  return path.replace(/[\\*?[\]{}]/g, '\\$&');
}

/**
 * A text as a field of a CSV file (RFC 4180). An empty text is quoted, because an empty field means null. A text that a
 * spreadsheet would run as a formula gets an apostrophe in front (CWE-1236), and so does one that begins with an
 * apostrophe, so that a program can undo it.
 */
export function quoteCsvField(text: string): string {
  const inert = /^(?:\s*[=+@-]|['\t\r])/.test(text) ? `'${text}` : text;
  // Spreadsheets also split at semicolons and tabs.
  return /[",;\t\r\n]|^$/.test(inert) ? `"${inert.replaceAll('"', '""')}"` : inert;
}

function octalBytes(character: string): string {
  return Array.from(Buffer.from(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}
