import { crc32c } from '@rfs/base/checksum';
import type { Federation } from './federation.js';

/** Who has the entries at and below a path. */
export interface Scope {
  readonly owners: readonly number[];
  /**
   * It changes when an entry there gets another owner, but not with every epoch. So answers that were read under the same
   * fingerprint have each entry once.
   */
  readonly fingerprint: string;
}

/** `path` is absolute, and may begin with `/.reserved/raw`. */
export function scopeOf(federation: Federation, path: string): Scope {
  const components = componentsOf(path);
  const shared = federation.sharedAt(components);
  if (shared === undefined || shared.isUndivided) {
    const owner = federation.ownerOf(components);
    return { owners: [owner], fingerprint: String(owner) };
  }
  const ranges = shared.subtree().map((each) => [each.path, each.ranges.map(({ end, owner }) => [end, owner])]);
  return { owners: shared.ownersBelow, fingerprint: `x${crc32c(Buffer.from(JSON.stringify(ranges)))}` };
}

/**
 * True while this group has prepared a procedure that concerns entries at or below `path`. The root group may have decided
 * it already, and then the rows here are outdated although the fingerprint is not.
 */
export function isScopeFrozen(federation: Federation, path: string): boolean {
  return federation.isFrozen(componentsOf(path), 'SUBTREE');
}

function componentsOf(path: string): string[] {
  const names = path.split('/').filter((name) => name !== '');
  return names[0] === '.reserved' && names[1] === 'raw' ? names.slice(2) : names;
}
