import { ByteReader } from '@rfs/base/bytes';
import { NewerRelease } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { Federation, groupIdOf } from '../mounts/federation.js';
import { StoredPolicies } from '../policies/stored-policies.js';
import { Keys, MetaRow } from '../rows/keys.js';
import { type Limits, limitsIn } from '../rows/limits.js';
import { decodeIdentity, decodeState, type IdentityRow, type StateRow } from '../rows/records.js';
import { StringTable } from '../rows/string-table.js';
import { RELEASE } from '../rows/versions.js';
import { Tree } from '../tree/tree.js';

/** A read-only namespace over a store that does not change. */
export interface StoredNamespace {
  readonly tree: Tree;
  readonly state: StateRow;
  readonly identity: IdentityRow;
  readonly limits: Limits;
  readonly clusterId: string;
  readonly groupId: string;
}

/** The size of the directory cache, which is small because only the ancestors of a path are looked up. */
const MAX_DIRECTORIES = 1000;

/**
 * Opens the namespace in a snapshot of the running namenode's store, for reads only. Undefined for a store without a
 * filesystem.
 */
export function openStored(store: StoreReader): StoredNamespace | undefined {
  const names = new StringTable();
  const tree = new Tree(store, names, { maxDirectories: MAX_DIRECTORIES });
  const identityRow = store.get(tree.keys.meta(MetaRow.IDENTITY));
  if (identityRow === undefined) return undefined;
  const identity = decodeIdentity(new ByteReader(identityRow));
  const { clusterId } = identity;
  const row = store.get(tree.keys.meta(MetaRow.STATE));
  if (row === undefined) return undefined;
  const state = decodeState(new ByteReader(row));
  names.load(store);
  tree.snapshots.load(store);
  tree.federation = Federation.load(store);
  tree.authorizer = StoredPolicies.load(store);
  tree.use(store);
  return {
    tree,
    state,
    identity,
    limits: limitsIn(store),
    clusterId,
    groupId: groupIdOf(clusterId, tree.federation?.nonRootName),
  };
}

/**
 * Reads only the state row. Undefined for an empty store. Throws `NewerRelease` for a version that the release does not
 * know, so it must be the first read of a store from a disk or from another member.
 */
export function stateIn(store: StoreReader, { newestVersion } = RELEASE): StateRow | undefined {
  const row = store.get(new Keys().meta(MetaRow.STATE));
  if (row === undefined) return undefined;
  const version = new ByteReader(row).uint16();
  if (version > newestVersion) throw new NewerRelease(`The namespace has version ${version}`, newestVersion);
  return decodeState(new ByteReader(row));
}
