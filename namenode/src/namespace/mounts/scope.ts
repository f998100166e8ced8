import { crc32c } from '@rfs/base/checksum';
import type { FederationState } from './federation.js';

/** The nameservices that own the entries at and below a path. */
export interface NameserviceScope {
  readonly owners: readonly number[];
  /**
   * Changes when an entry in the scope changes its owner, but not with every epoch. Partial results that were read
   * under the same fingerprint therefore contain each entry exactly once.
   */
  readonly fingerprint: string;
}

/** The scope of `path`, which is absolute and may begin with `/.reserved/raw`. */
export function nameserviceScopeOf(federation: FederationState, path: string): NameserviceScope {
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
 * True while this nameservice has prepared a procedure that affects entries at or below `path`. The root group may have
 * decided it already, and then the rows here are outdated although the fingerprint is not.
 */
export function isSubtreeFrozenByProcedure(federation: FederationState, path: string): boolean {
  return federation.isFrozen(componentsOf(path), 'SUBTREE');
}

function componentsOf(path: string): string[] {
  const names = path.split('/').filter((name) => name !== '');
  return names[0] === '.reserved' && names[1] === 'raw' ? names.slice(2) : names;
}
