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
  const names = path.split('/').filter((name) => name !== '');
  const components = names[0] === '.reserved' && names[1] === 'raw' ? names.slice(2) : names;
  const shared = federation.sharedAt(components);
  if (shared === undefined || shared.isUndivided) {
    const owner = federation.ownerOf(components);
    return { owners: [owner], fingerprint: String(owner) };
  }
  const ranges = shared.subtree().map((each) => [each.path, each.ranges.map(({ end, owner }) => [end, owner])]);
  return { owners: shared.ownersBelow, fingerprint: `x${crc32c(Buffer.from(JSON.stringify(ranges)))}` };
}
