import { FailureError } from '@rfs/base/failure';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';

/** True if a replica was last written before this datanode started. A file system may have lost its unsynced bytes since. */
export async function isFromBeforeRestart(store: ReplicaStore, view: ReplicaView): Promise<boolean> {
  const state = store.openReplica(view.blockId)?.contentState ?? view.state;
  if (state !== 'FINALIZED') return state === 'RWR';
  const [stats] = await store.files.stats([(await store.pathsOf(view)).data]);
  return (stats?.modifiedMs ?? 0) < store.openedMs;
}

/**
 * Verifies a finalized replica, which may have lost pages or have flipped bits although its length is right. With a new
 * generation stamp, it would supersede the intact replicas of the datanodes that are down. Throws the disk's error.
 * @returns a description of the damage; undefined for an intact replica
 */
export async function findDamage({ store }: LockedBlock, view: ReplicaView): Promise<string | undefined> {
  const paths = await store.pathsOf(view);
  try {
    const verdict = await store.runJob('verifyForClient', { paths, lengthBytes: view.lengthBytes, recorded: null });
    return verdict.kind === 'damaged' ? verdict.detail : undefined;
  } catch (error) {
    if (error instanceof FailureError) return error.message;
    throw error;
  }
}
