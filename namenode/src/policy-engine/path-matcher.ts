import type { PolicyPathResource } from './policy-set.js';
import type { AccessRequest } from './request.js';

const SLASH = 0x2f;
/** The codes of the wildcards in a compiled pattern, whose other elements are UTF-16 code units. */
const ANY_TEXT = -1;
const ANY_CHARACTER = -2;
const MACRO = /\{\w+\}/;

type Matcher = (request: AccessRequest) => boolean;

/** Matches paths as RangerPathResourceMatcher does. `*` also matches slashes. */
export function createPolicyPathMatcher({ values, isRecursive, isExcludes }: PolicyPathResource): Matcher {
  const matchers = values.map((value) =>
    valueMatcher(isRecursive && value.endsWith('/') ? `${value}*` : value, isRecursive),
  );
  if (matchers.length === 1 && !isExcludes) return matchers[0] as Matcher;
  return (request) => matchers.some((matches) => matches(request)) !== isExcludes;
}

/** Every path that a resource matches begins with one of these texts. */
export function resourcePathPrefixesOf({ values, isExcludes }: PolicyPathResource): string[] {
  return isExcludes ? [''] : [...new Set(values.map((value) => value.split(/[*?{\\]/, 1)[0] as string))];
}

function valueMatcher(value: string, isRecursive: boolean): Matcher {
  // PERF: a quick prefilter. The index distinguishes patterns only up to their first wildcard or macro, and most
  // remaining non-matching paths lack this literal.
  const literal = value.split(/\\.?|\{\w+\}|[*?]/s).findLast((text) => text !== '') ?? '';
  if (MACRO.test(value)) {
    const parts = value.split(/(\\.|\{\w+\})/s);
    return (request) =>
      request.path.includes(literal) && matchesPattern(expand(parts, request), request.path, isRecursive);
  }
  if (/[*?]/.test(value)) {
    const pattern = codeUnitsOf(value, true);
    return ({ path }) => path.includes(literal) && matchesPattern(pattern, path, isRecursive);
  }
  return ({ path }) =>
    path.startsWith(value) &&
    (path.length === value.length || (isRecursive && path.charCodeAt(value.length) === SLASH));
}

/**
 * Expands the macros of a pattern. `parts` has macros and escaped characters at its odd indexes. Their text is never
 * treated as a wildcard, whatever a user names a file.
 */
function expand(parts: readonly string[], request: AccessRequest): number[] {
  const pattern: number[] = [];
  parts.forEach((part, at) => {
    if (at % 2 === 0) codeUnitsOf(part, true, pattern);
    else codeUnitsOf(part.startsWith('\\') ? part.slice(1) : (macroValue(part, request) ?? part), false, pattern);
  });
  return pattern;
}

function macroValue(macro: string, { user, owner, path, isFile }: AccessRequest): string | undefined {
  if (macro === '{USER}') return user;
  if (macro === '{OWNER}') return owner;
  if (!isFile) return undefined;
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (macro === '{FILENAME}') return name;
  return macro === '{BASE_FILENAME}' && name.includes('.') ? name.slice(0, name.lastIndexOf('.')) : undefined;
}

function codeUnitsOf(text: string, hasWildcards: boolean, units: number[] = []): number[] {
  for (let i = 0; i < text.length; i++) {
    if (hasWildcards && text[i] === '*') units.push(ANY_TEXT);
    else units.push(hasWildcards && text[i] === '?' ? ANY_CHARACTER : text.charCodeAt(i));
  }
  return units;
}

/**
 * Matches a wildcard pattern. It backtracks only to the last `*`, so the time is at most the product of the lengths. A
 * RegExp could take far longer.
 */
function matchesPattern(pattern: readonly number[], path: string, orAncestor: boolean): boolean {
  let star = -1;
  let resumeAt = 0;
  for (let next = 0, at = 0; ;) {
    const unit = pattern[next];
    if (unit === undefined && (at === path.length || (orAncestor && path.charCodeAt(at) === SLASH))) return true;
    if (unit === ANY_TEXT) {
      star = next++;
      if (next === pattern.length) return true;
      resumeAt = at;
    } else if (at < path.length && (unit === ANY_CHARACTER || unit === path.charCodeAt(at))) {
      next++;
      at++;
    } else if (star >= 0 && resumeAt < path.length) {
      next = star + 1;
      at = ++resumeAt;
    } else return false;
  }
}
