/**
 * A bean name or a pattern for names: `domain:key=value,key=value`. In the domain and the values, * stands for any
 * characters and ? for any single one. A property `*` allows any additional properties (javax.management.ObjectName).
 */
export interface BeanNamePattern {
  matches(name: BeanName): boolean;
}

export interface BeanName {
  readonly domain: string;
  readonly properties: ReadonlyMap<string, string>;
}

const EVERYTHING = '*:*';

/** Parses a pattern; undefined when it is not valid. The empty text matches every name. */
export function parseBeanNamePattern(text: string): BeanNamePattern | undefined {
  const parsed = parse(text === '' ? EVERYTHING : text);
  if (parsed === undefined) return undefined;
  const { domain, properties, open } = parsed;
  if (properties.size === 0 && !open) return undefined;
  const wanted = [...properties];
  return {
    matches: (name) =>
      fits(domain, name.domain) &&
      (open || name.properties.size === wanted.length) &&
      wanted.every(([key, pattern]) => {
        const value = name.properties.get(key);
        return value !== undefined && fits(pattern, value);
      }),
  };
}

/** Parses a bean's own name, which must be well-formed. */
export function parseBeanName(text: string): BeanName {
  const parsed = parse(text);
  if (parsed === undefined || parsed.open) throw new Error(`${text} does not name a bean`);
  return parsed;
}

function parse(text: string): (BeanName & { readonly open: boolean }) | undefined {
  const colon = text.indexOf(':');
  if (colon < 0) return undefined;
  const properties = new Map<string, string>();
  let open = false;
  for (const property of text.slice(colon + 1).split(',')) {
    const equals = property.indexOf('=');
    const key = property.slice(0, equals);
    if (property === '*' && !open) open = true;
    else if (equals < 1 || properties.has(key)) return undefined;
    else properties.set(key, property.slice(equals + 1));
  }
  return { domain: text.slice(0, colon), properties, open };
}

/**
 * Whether `text` matches a pattern with * and ?. When a match fails, only the last * is tried again. So the time is at
 * most proportional to the product of both lengths. A regular expression for the same pattern could take much longer.
 */
function fits(pattern: string, text: string): boolean {
  let at = 0;
  let star = -1;
  let resume = 0;
  for (let i = 0; i < text.length;) {
    const wanted = pattern[at];
    if (wanted === '*') {
      star = at++;
      resume = i;
    } else if (wanted === '?' || wanted === text[i]) {
      at++;
      i++;
    } else if (star >= 0) {
      at = star + 1;
      i = ++resume;
    } else return false;
  }
  while (pattern[at] === '*') at++;
  return at === pattern.length;
}
