import type { Resource } from './policy-set.js';
import type { AccessRequest } from './request.js';

const SLASH = 0x2f;
/** In a compiled pattern, these stand among the UTF-16 units. */
const ANY_TEXT = -1;
const ANY_UNIT = -2;
const MACRO = /\{\w+\}/;

type Matcher = (request: AccessRequest) => boolean;

/** Matches paths as RangerPathResourceMatcher does. `*` also matches slashes. */
export function matcherOf({ values, isRecursive, isExcludes }: Resource): Matcher {
  const matchers = values.map((value) =>
    valueMatcher(isRecursive && value.endsWith('/') ? `${value}*` : value, isRecursive),
  );
  if (matchers.length === 1 && !isExcludes) return matchers[0] as Matcher;
  return (request) => matchers.some((matches) => matches(request)) !== isExcludes;
}

/** Every path that a resource matches begins with one of these texts. */
export function prefixesOf({ values, isExcludes }: Resource): string[] {
  return isExcludes ? [''] : [...new Set(values.map((value) => value.split(/[*?{\\]/, 1)[0] as string))];
}

function valueMatcher(value: string, isRecursive: boolean): Matcher {
  // PERF: the index tells patterns apart only up to their first wildcard or macro. Most of the others lack this text.
  const literal = value.split(/\\.?|\{\w+\}|[*?]/s).findLast((text) => text !== '') ?? '';
  if (MACRO.test(value)) {
    const parts = value.split(/(\\.|\{\w+\})/s);
    return (request) =>
      request.path.includes(literal) && matchesPattern(expand(parts, request), request.path, isRecursive);
  }
  if (/[*?]/.test(value)) {
    const pattern = unitsOf(value, true);
    return ({ path }) => path.includes(literal) && matchesPattern(pattern, path, isRecursive);
  }
  return ({ path }) =>
    path.startsWith(value) &&
    (path.length === value.length || (isRecursive && path.charCodeAt(value.length) === SLASH));
}

/** `parts` has macros and escaped characters at its odd places. Their text has no wildcards, whatever a user names a file. */
function expand(parts: readonly string[], request: AccessRequest): number[] {
  const pattern: number[] = [];
  parts.forEach((part, at) => {
    if (at % 2 === 0) unitsOf(part, true, pattern);
    else unitsOf(part.startsWith('\\') ? part.slice(1) : (macroValue(part, request) ?? part), false, pattern);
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

function unitsOf(text: string, hasWildcards: boolean, units: number[] = []): number[] {
  for (let i = 0; i < text.length; i++) {
    if (hasWildcards && text[i] === '*') units.push(ANY_TEXT);
    else units.push(hasWildcards && text[i] === '?' ? ANY_UNIT : text.charCodeAt(i));
  }
  return units;
}

/** Goes back only to the last `*`, so the time is at most the product of the lengths. A RegExp could take far longer. */
function matchesPattern(pattern: readonly number[], path: string, orAncestor: boolean): boolean {
  let star = -1;
  let resumeAt = 0;
  for (let next = 0, at = 0; ; ) {
    const unit = pattern[next];
    if (unit === undefined && (at === path.length || (orAncestor && path.charCodeAt(at) === SLASH))) return true;
    if (unit === ANY_TEXT) {
      star = next++;
      if (next === pattern.length) return true;
      resumeAt = at;
    } else if (at < path.length && (unit === ANY_UNIT || unit === path.charCodeAt(at))) {
      next++;
      at++;
    } else if (star >= 0 && resumeAt < path.length) {
      next = star + 1;
      at = ++resumeAt;
    } else return false;
  }
}
