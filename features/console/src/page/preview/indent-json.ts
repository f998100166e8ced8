const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
/** Deeper levels are not indented further, or a small file of brackets would give gigabytes of spaces. */
const MAX_INDENT = 32;

/**
 * JSON with every value on a line of its own. The values keep their text, because JSON.parse rounds numbers to doubles.
 * @throws SyntaxError when the text is not JSON
 */
export function indentJson(text: string): string {
  JSON.parse(text);
  let depth = 0;
  const newLine = (change: number): string => {
    depth += change;
    return `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  };
  return Array.from(text.matchAll(TOKEN), ([token]) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token;
  }).join('');
}
