/** A Java regular expression that must match the whole text, as with `Matcher.matches`. */
export interface JavaPattern {
  /** The expression in Java's syntax. */
  readonly text: string;
  /** The equivalent JavaScript expression, anchored at both ends. */
  readonly whole: RegExp;
}

/**
 * Reads a Java regular expression. In Java, a character class inside another one is a union: `[[ab]c]` is `[abc]`.
 * Returns undefined for an invalid expression, and for the few things that JavaScript does not support: intersections,
 * possessive quantifiers and flags inside the expression.
 */
export function compileJavaPattern(text: string): JavaPattern | undefined {
  const flat = flatClasses(text);
  if (flat === undefined) return undefined;
  try {
    return { text, whole: new RegExp(`^(?:${flat})$`, flat.includes('\\p{') ? 'u' : '') };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}

/**
 * The pattern with nested character classes merged into one; undefined when a class uses a feature that is not
 * supported.
 */
function flatClasses(text: string): string | undefined {
  let flat = '';
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text[at]!;
    if (char === '\\') {
      flat += char + (text[++at] ?? '');
    } else if (depth > 0 && (text.startsWith('&&', at) || text.startsWith('[^', at))) {
      return undefined;
    } else if (char === '[') {
      if (depth++ === 0) flat += char;
    } else if (char === ']' && depth > 0) {
      if (--depth === 0) flat += char;
    } else flat += char;
  }
  return flat;
}
