import { UsageError } from '../framework/errors.js';

/** The parts of a name as a user types it. They are decoded: `%` and spaces have no special meaning. */
export interface ParsedPathUri {
  readonly scheme: string | undefined;
  /** `host:port` or a nameservice; '' when there is nothing between the slashes. */
  readonly authority: string | undefined;
  readonly path: string;
}

/** Splits a typed name by the rules of Hadoop's Path. Throws for what Hadoop calls an illegal argument. */
export function parsePathUri(text: string): ParsedPathUri {
  if (text === '') throw new UsageError('Can not create a Path from an empty string');
  const colon = text.indexOf(':');
  const slash = text.indexOf('/');
  let scheme: string | undefined;
  let start = 0;
  if (colon >= 0 && (slash < 0 || colon < slash)) {
    if (colon === 0) throw new UsageError(`java.net.URISyntaxException: Expected scheme name at index 0: ${text}`);
    if (slash !== colon + 1) {
      throw new UsageError(`java.net.URISyntaxException: Relative path in absolute URI: ${text}`);
    }
    scheme = text.slice(0, colon);
    start = colon + 1;
  }
  let authority: string | undefined;
  if (text.startsWith('//', start) && text.length - start > 2) {
    const nextSlash = text.indexOf('/', start + 2);
    const end = nextSlash > 0 ? nextSlash : text.length;
    authority = text.slice(start + 2, end);
    start = end;
  }
  return { scheme, authority, path: text.slice(start) };
}

/** The name in the form of Hadoop's shell: as it was typed, but decoded. */
export function formatPathUri(name: ParsedPathUri): string {
  const authority = name.authority === undefined ? '' : `//${name.authority}`;
  return name.scheme === undefined ? `${authority}${name.path}` : `${name.scheme}:${authority}${name.path}`;
}

/**
 * The path with single slashes, without the components `.` and `..`, and without a slash at the end. '/' is not
 * changed.
 */
export function normalizePath(path: string): string {
  const absolute = path.startsWith('/');
  const steps: string[] = [];
  for (const step of path.split('/')) {
    if (step === '' || step === '.') continue;
    if (step === '..' && steps.length > 0 && steps.at(-1) !== '..') steps.pop();
    else steps.push(step);
  }
  return (absolute ? '/' : '') + steps.join('/');
}

/** The absolute form of a path that may be relative to `directory`. */
export function toAbsolutePath(path: string, directory: string): string {
  return normalizePath(path.startsWith('/') ? path : `${directory}/${path}`);
}

/** The last component of a normalized path; '' for the root. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** The directory of a normalized absolute path; undefined for the root. */
export function parentOf(path: string): string | undefined {
  if (path === '/' || path === '') return undefined;
  const slash = path.lastIndexOf('/');
  return slash <= 0 ? '/' : path.slice(0, slash);
}

export function joinPath(directory: string, name: string): string {
  return directory.endsWith('/') ? directory + name : `${directory}/${name}`;
}

/**
 * Characters that java.net.URI does not escape in a path. Outside ASCII these are all except spaces and control
 * characters.
 */
const PLAIN =
  /^[A-Za-z0-9\-_.!~*'():@&=+$,;/\u00a1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff\u3001-\uffff]*$/;
const QUOTED =
  /[^A-Za-z0-9\-_.!~*'():@&=+$,;/\u00a1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff\u3001-\uffff]/gu;

/** The path with the `%` escapes of java.net.URI. HDFS's shell uses this form for sorting, and in some messages. */
export function percentEncodePath(path: string): string {
  if (PLAIN.test(path)) return path;
  return path.replace(QUOTED, (character) => {
    const bytes = new TextEncoder().encode(character);
    return Array.from(bytes, (byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join('');
  });
}
