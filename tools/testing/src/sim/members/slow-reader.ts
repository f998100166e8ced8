import { type BackupStateReader, InThreadBackupReader } from '@rfs/namenode/federation';
import { verifiedStoreSnapshot } from '@rfs/namenode/store';
import type { SimProcess } from '../world/process.js';
import type { SimMember } from '../world/types.js';

/** Small, so that faults happen between the pages of a backup. */
const PAGE_BYTES = 4096;
/** The longest time for the flush that a real store needs before its state is pinned. */
const FLUSH_MS = 400;

/** Reads the store of a member for a backup. */
export function slowBackupReader(member: SimMember, process: SimProcess): BackupStateReader {
  const reader = new InThreadBackupReader(() => verifiedStoreSnapshot(member.running!.store.snapshot()), PAGE_BYTES);
  return {
    pin: (done) => void process.setTimer(member.world.random.below(FLUSH_MS), () => reader.pin(done)),
    page: (from, done) => reader.page(from, done),
    close: () => reader.close(),
  };
}
