import { SnapshotReader, type StateReader } from '@rfs/namenode/federation';
import { verifiedSnapshot } from '@rfs/namenode/store';
import type { SimProcess } from '../world/process.js';
import type { SimMember } from '../world/types.js';

/** Small, so that faults happen between the pages of a backup. */
const PAGE_BYTES = 4096;
/** The longest time for the flush that a real store needs before its state is pinned. */
const FLUSH_MS = 400;

/** Reads the store of a member for a backup. */
export function slowReader(member: SimMember, process: SimProcess): StateReader {
  const reader = new SnapshotReader(() => verifiedSnapshot(member.running!.store.snapshot()), PAGE_BYTES);
  return {
    pin: (done) => void process.setTimer(member.world.random.below(FLUSH_MS), () => reader.pin(done)),
    page: (from, done) => reader.page(from, done),
    close: () => reader.close(),
  };
}
