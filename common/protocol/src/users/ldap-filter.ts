/** RFC 4515: no value can change the meaning of its filter. */
export const escapeFilterValue = (value: string): string =>
  value.replace(/[\\*()\0]/g, (character) => `\\${character.charCodeAt(0).toString(16).padStart(2, '0')}`);

/**
 * Turns a filter of the settings into one of RFC 4515, with `values` for {0}, {1} and so on. Like Java's LDAP client
 * (com.sun.jndi.ldap.Filter), it accepts spaces between the parts, balanced parentheses inside a value, and the escapes
 * of RFC 1960, such as `\(`. Throws an Error if a placeholder has no value.
 * @param values if undefined, placeholders are plain text
 */
export function standardFilter(filter: string, values?: readonly string[]): string {
  const text = filter.startsWith('(') ? filter : `(${filter})`;
  let result = '';
  /** The open parentheses of the current comparison; 0 between comparisons. */
  let depth = 0;
  for (const [token, quoted, index] of text.matchAll(/\((?:[&|!])|\\[\da-f]{2}|\\([^\da-f])|\{([^}]*)\}|./gis)) {
    if (index !== undefined && values !== undefined) result += escapeFilterValue(placeholderValue(index, values));
    else if (quoted !== undefined) result += escapeFilterValue(quoted);
    else if (depth === 0) {
      if (token === '(') depth = 1;
      if (token.trim() !== '') result += token;
    } else {
      if (token.startsWith('(')) depth++;
      else if (token === ')') depth--;
      result += depth > 0 && /^[()]/.test(token) ? escapeFilterValue(token) : token;
    }
  }
  return result;
}

const COMPARISON = /\((?:[\w.;-]+[<>~]?|[\w.;-]*(?::[\w.-]+){0,2}:)=(?:[^()\\]|\\[\da-f]{2})*\)/gi;
const COMBINATION = /\([&|]\0+\)|\(!\0\)/g;

/** Throws an Error unless `filter` is one filter of RFC 4515. */
export function checkFilter(filter: string): void {
  let rest = filter.replace(COMPARISON, '\0');
  while (rest.search(COMBINATION) >= 0) rest = rest.replace(COMBINATION, '\0');
  if (rest !== '\0') throw new Error(`${filter} is not a valid LDAP filter`);
}

function placeholderValue(index: string, values: readonly string[]): string {
  const value = /^\d+$/.test(index) ? values[Number(index)] : undefined;
  if (value === undefined) throw new Error(`{${index}} has no value`);
  return value;
}
