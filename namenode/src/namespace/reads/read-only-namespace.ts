import { ByteReader } from '@rfs/base/bytes';
import { NewerRelease } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { StoredRangerPolicies } from '../access-policies/stored-policies.js';
import { FederationState, raftGroupIdOf } from '../mounts/federation.js';
import { MetaRowId, RowKeyBuilder } from '../rows/keys.js';
import { type NamespaceLimits, readNamespaceLimits } from '../rows/limits.js';
import {
  type ClusterIdentityRow,
  decodeClusterIdentityRow,
  decodeStateRow,
  type NamespaceStateRow,
} from '../rows/records.js';
import { StringTable } from '../rows/string-table.js';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../rows/versions.js';
import { InodeTree } from '../tree/tree.js';

/** A read-only namespace over a store that does not change. */
export interface ReadOnlyNamespace {
  readonly tree: InodeTree;
  readonly state: NamespaceStateRow;
  readonly identity: ClusterIdentityRow;
  readonly limits: NamespaceLimits;
  readonly clusterId: string;
  readonly groupId: string;
}

/** The size of the directory cache, which is small because only the ancestors of a path are looked up. */
const MAX_DIRECTORIES = 1000;

/**
 * Opens the namespace in a snapshot of the running namenode's store, for reads only. Undefined for a store without a
 * filesystem.
 * @param policies those of an earlier state, whose engine is reused if they have not changed
 */
export function openReadOnlyNamespace(
  store: StoreReader,
  maxDirectories = MAX_DIRECTORIES,
  policies?: StoredRangerPolicies,
): ReadOnlyNamespace | undefined {
  const names = new StringTable();
  const tree = new InodeTree(store, names, { maxDirectories });
  const identityRow = store.get(tree.keys.meta(MetaRowId.IDENTITY));
  if (identityRow === undefined) return undefined;
  const identity = decodeClusterIdentityRow(new ByteReader(identityRow));
  const { clusterId } = identity;
  const row = store.get(tree.keys.meta(MetaRowId.STATE));
  if (row === undefined) return undefined;
  const state = decodeStateRow(new ByteReader(row));
  names.load(store);
  tree.snapshots.load(store);
  tree.federation = FederationState.load(store);
  tree.authorizer = StoredRangerPolicies.load(store, policies);
  tree.use(store);
  return {
    tree,
    state,
    identity,
    limits: readNamespaceLimits(store),
    clusterId,
    groupId: raftGroupIdOf(clusterId, tree.federation?.nonRootName),
  };
}

/**
 * Reads only the state row. Undefined for an empty store. Throws `NewerRelease` for a version that the release does not
 * know, so it must be the first read of a store from a disk or from another member.
 */
export function readNamespaceStateRow(
  store: StoreReader,
  { newestVersion } = CURRENT_RELEASE_LOG_VERSIONS,
): NamespaceStateRow | undefined {
  const row = store.get(new RowKeyBuilder().meta(MetaRowId.STATE));
  if (row === undefined) return undefined;
  const version = new ByteReader(row).uint16();
  if (version > newestVersion) throw new NewerRelease(`The namespace has version ${version}`, newestVersion);
  return decodeStateRow(new ByteReader(row));
}
