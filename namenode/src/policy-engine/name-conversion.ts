// Names are converted while the log is applied, so the patterns run on RE2, which never backtracks exponentially.
import { LruCache } from '@rfs/base/collections';
import { RE2JS, RE2JSException } from 're2js';
import type { PrincipalNameConversion, RegexSubstitution } from './policy-set.js';

const CACHED_NAMES = 10_000;
/** A substitution sees only this much of a name, so that a chain of them cannot multiply its length. */
const MAX_NAME_LENGTH = 1024;

/** The number of capturing groups in a pattern; undefined if RE2 does not support the pattern. */
export function countRegexGroups(pattern: string): number | undefined {
  try {
    return RE2JS.compile(pattern).groupCount();
  } catch (error) {
    if (error instanceof RE2JSException) return undefined;
    throw error;
  }
}

/** Returns a function that converts a user or group name, and caches its results. */
export function createPrincipalNameConverter({
  letterCase,
  substitutions,
}: PrincipalNameConversion): (name: string) => string {
  const steps = substitutions.map(replacerOf);
  if (letterCase !== 'none')
    steps.unshift((name) => (letterCase === 'lower' ? name.toLowerCase() : name.toUpperCase()));
  const cache = new LruCache<string, string>(CACHED_NAMES);
  return (name) => {
    let converted = cache.get(name);
    if (converted === undefined) {
      converted = steps.reduce((text, step) => step(text), name);
      if (name.length <= MAX_NAME_LENGTH) cache.set(name, converted);
    }
    return converted;
  };
}

function replacerOf({ pattern, replacement }: RegexSubstitution): (name: string) => string {
  const compiled = RE2JS.compile(pattern);
  return (name) => {
    const matcher = compiled.matcher(name.slice(0, MAX_NAME_LENGTH));
    let result = '';
    let end = 0;
    while (matcher.find()) {
      result += name.slice(end, matcher.start());
      for (const part of replacement) result += typeof part === 'string' ? part : (matcher.group(part) ?? '');
      end = matcher.end();
    }
    return result + name.slice(end);
  };
}
