import { assert } from '@rfs/base/assert';
import { type DirectoryRange, Intent } from '../../../generated/mounts.js';
import type { FederationState } from '../../mounts/federation.js';
import { hashRangesOverlap } from '../../mounts/hash-ranges.js';

/**
 * Asserts the invariants of a nameservice's procedure state, which hold between commands:
 * - A procedure is prepared only in the epoch in which it was requested. Any later table has committed or aborted it.
 * - A procedure has at most one import.
 * - A range that is being imported or evicted belongs to another nameservice, so no path resolves to its rows.
 * - No two of these ranges overlap, so an eviction never removes what an import has stored.
 */
export function assertFederationInvariants(federation: FederationState): void {
  const { name, prepared, imports, evictions } = federation.participation;
  assert(
    prepared === undefined || prepared.command.intent === Intent.JOIN || prepared.command.epoch === federation.epoch,
    `${name} is still prepared for a procedure of epoch ${prepared?.command.epoch} in epoch ${federation.epoch}`,
  );
  const procedureIds = new Set(imports.map(({ procedureId }) => procedureId));
  assert(procedureIds.size === imports.length, `${name} has two imports for one procedure`);
  const hidden = [...imports, ...evictions].map(({ top }) => top).filter((top) => federation.shared.has(top.directory));
  for (const [at, top] of hidden.entries()) {
    const what = `entries of ${federation.shared.get(top.directory)?.path}`;
    assert(
      !nameservicesOwningRange(federation, top).includes(federation.self),
      `${name} imports or evicts its own ${what}`,
    );
    assert(
      !hidden.slice(at + 1).some((other) => directoryHashRangesIntersect(top, other)),
      `${name} imports or evicts ${what} twice`,
    );
  }
}

/** The nameservices that own any of the range; none if its directory is not shared. */
export function nameservicesOwningRange({ shared }: FederationState, { directory, range }: DirectoryRange): number[] {
  return (shared.get(directory)?.ranges ?? [])
    .filter((each) => hashRangesOverlap(each, range))
    .map(({ owner }) => owner);
}

/** True when an entry can be in both ranges. */
export function directoryHashRangesIntersect(one: DirectoryRange, other: DirectoryRange): boolean {
  return one.directory === other.directory && hashRangesOverlap(one.range, other.range);
}
