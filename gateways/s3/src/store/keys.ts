import { isStagingName, S3_STAGING_PREFIX } from '@rfs/protocol/attributes';
import { S3Error } from '../errors/index.js';

export { S3_STAGING_PREFIX };
export const MAX_KEY_BYTES = 1024;

/** True for a name that a new bucket may have (S3 user guide, "Bucket naming rules"). */
export function isBucketName(name: string): boolean {
  return /^[a-z\d][a-z\d.-]{1,61}[a-z\d]$/.test(name) && !/\.\.|^(\d+\.){3}\d+$/.test(name);
}

/** True for the name of a top-level directory that is served as a bucket. */
export function isServedBucketName(name: string): boolean {
  return /^[^./:][^/:]{0,254}$/.test(name);
}

/** Why a key cannot be a path; undefined when it can. A slash at its end makes it a directory. */
export function invalidKeyReason(key: string): string | undefined {
  for (const name of namesOf(key)) {
    if (name === '') return 'it has an empty component';
    if (name === '.' || name === '..') return `it has the component "${name}"`;
    if (name.includes(':')) return 'HDFS allows no colon in a name';
    if (name.includes('\0')) return 'it has a null character';
    if (isStagingName(name)) return `names like "${name}" are reserved for staged files`;
  }
  return undefined;
}

/** True when a key can be a path as it is. No object has any other key. */
export function isValidObjectKey(key: string): boolean {
  return Buffer.byteLength(key) <= MAX_KEY_BYTES && invalidKeyReason(key) === undefined;
}

/** Throws unless the key can be a path as it is. */
export function checkObjectKey(key: string): void {
  if (Buffer.byteLength(key) > MAX_KEY_BYTES)
    throw new S3Error('KeyTooLongError', `A key may have at most ${MAX_KEY_BYTES} bytes.`);
  const why = invalidKeyReason(key);
  if (why !== undefined) throw new S3Error('InvalidArgument', `The key "${key}" cannot be a path: ${why}.`);
}

export function isDirectoryKey(key: string): boolean {
  return key.endsWith('/');
}

/** The keys of the directories above a key, from the top down: `a/b/c` has ``, `a/` and `a/b/`. */
export function ancestorsOf(key: string): string[] {
  const names = namesOf(key);
  return names.map((_, depth) => (depth === 0 ? '' : `${names.slice(0, depth).join('/')}/`));
}

function namesOf(key: string): string[] {
  return (isDirectoryKey(key) ? key.slice(0, -1) : key).split('/');
}
