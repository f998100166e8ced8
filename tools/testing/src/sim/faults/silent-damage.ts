// Faults that change what a running member has stored, or make it unreadable.

import type { SimulatedDisk } from '@rfs/base/disk';
import type { Disk, Random } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import { readInstalledSnapshotRecord } from '@rfs/namenode/consensus/state-transfer';
import { appendRowChecksum, DIGEST_RANGE_END_KEY, STORE_DIGEST_KEY } from '@rfs/namenode/store';
import { SIM_JOURNAL_DIRECTORY, SIM_NAME_DIRECTORY } from '../members/bootstrap.js';
import { UNUSED_ROW_KEY } from '../members/hashed-store.js';
import { raftMemberInternalsOf, replicatorInternalsOf } from '../members/internals.js';
import type { SimMember, SimWorld, VolatileMemberState } from '../world/types.js';

const FRAME_MAGIC = 'RFSB';
const FRAME_HEADER_BYTES = 64;
/** The last frames of a journal may belong to a write that the crash has interrupted. */
const UNPROVEN_FRAMES = 2;
/** A store probably lacks the entries of this many last writes. */
const RECENT_WRITES = 12;

/** The paths of the journal's segments, oldest first. */
function journalSegmentPaths(disk: Disk): string[] {
  const names = disk.list(SIM_JOURNAL_DIRECTORY).filter((name) => name.endsWith('.log'));
  return names.sort().map((name) => `${SIM_JOURNAL_DIRECTORY}/${name}`);
}

function readFile(disk: Disk, path: string): Buffer {
  const file = disk.open(path);
  const bytes = Buffer.alloc(file.size());
  file.readSync(bytes, 0);
  return bytes;
}

function frameOffsets(disk: Disk, path: string): number[] {
  return [...readFile(disk, path).toString('latin1').matchAll(new RegExp(FRAME_MAGIC, 'g'))].map(({ index }) => index);
}

function firstIndexOf(segmentPath: string): number {
  return Number.parseInt(segmentPath.slice(-20, -4), 16);
}

function firstIndexOfNewestSegment(disk: Disk): number {
  return firstIndexOf(journalSegmentPaths(disk).at(-1)!);
}

/** Makes a byte of any segment of a running member unreadable. */
export function makeJournalUnreadable(member: SimMember, random: Random): void {
  const { disk, running } = member;
  // Without its first entries, a member would not know its group.
  if (running === undefined || running.replicator.firstIndex <= member.world.history.baseIndex + 1) return;
  const paths = journalSegmentPaths(disk);
  const path = paths[random.below(paths.length)]!;
  const size = disk.open(path).size();
  if (size === 0) return;
  disk.makeUnreadable(path, random.below(size));
  member.damagedPath = path;
  if (random.below(2) === 0) running.process.run(() => running.integrity.scrubber.force());
}

/** Stops the member, and flips a bit in a frame of its last two segments that later writes have proved to be durable. */
export function corruptEarlierJournalFrame(member: SimMember, random: Random): void {
  member.crash();
  const { disk } = member;
  const frames = journalSegmentPaths(disk)
    .slice(-2)
    .flatMap((path) => frameOffsets(disk, path).map((offset) => ({ path, offset })))
    .slice(0, -UNPROVEN_FRAMES);
  if (frames.length > 0) {
    const { path, offset } = frames[random.below(frames.length)]!;
    member.damagedPath = path;
    disk.damage(path, offset + random.below(FRAME_HEADER_BYTES + 24), 1 << random.below(8));
  }
  member.world.crash(member, 100 + random.below(3000));
}

/** Stops the member, and flips a bit in the header of its newest segment, or in any of the last frames. */
export function corruptNewestSegment(member: SimMember, random: Random): void {
  member.crash();
  const { disk } = member;
  const path = journalSegmentPaths(disk).at(-1)!;
  const frames = frameOffsets(disk, path).slice(-RECENT_WRITES, -1);
  if (frames.length > 0) {
    const offset = random.below(2) === 0 ? 0 : frames[random.below(frames.length)]!;
    member.damagedPath = path;
    disk.damage(path, offset + random.below(FRAME_HEADER_BYTES + 24), 1);
  }
  member.world.crash(member, 100 + random.below(3000));
}

/** Stops the member, and deletes the oldest segments of its journal. A remote store that is older than the journal is refused. */
export function deleteOldestSegments(member: SimMember, random: Random): void {
  if (member.world.remote !== undefined) return;
  const { commit } = replicatorInternalsOf(member.running!.replicator).journal.hardState;
  member.crash();
  member.rewriteDisk((disk) => {
    const paths = journalSegmentPaths(disk);
    const deletable = paths.slice(1).filter((next) => firstIndexOf(next) <= commit).length;
    for (const path of paths.slice(0, random.below(deletable + 1))) disk.removeSync(path);
    disk.syncDirectorySync(SIM_JOURNAL_DIRECTORY);
  });
  member.hasLostSegments = true;
  member.world.crash(member, 100 + random.below(3000));
}

/**
 * Cuts the power of all members, and damages a committed write in each journal. No two writes share an entry, so an
 * intact copy of each remains.
 */
export function corruptAllJournals(world: SimWorld, random: Random): void {
  const damaged: JournalWrite[] = [];
  for (const member of world.members) {
    const { commit } = replicatorInternalsOf(member.running!.replicator).journal.hardState;
    member.crash();
    const writes = ordinaryWrites(member.disk)
      .filter(({ first, last }) => last < commit && damaged.every((other) => other.last < first || other.first > last))
      .slice(-RECENT_WRITES);
    if (writes.length > 0) {
      const write = writes[random.below(writes.length)]!;
      damaged.push(write);
      member.damagedPath = write.path;
      member.disk.damage(write.path, write.offset + FRAME_HEADER_BYTES + random.below(24), 1 << random.below(8));
    }
    world.crash(member, 100 + random.below(3000));
  }
}

/** The last frame of a write, and the entries that the write has added. */
interface JournalWrite {
  readonly path: string;
  readonly offset: number;
  readonly first: number;
  readonly last: number;
}

/** The writes that add entries and change neither the term nor the membership, except for the last ones. */
function ordinaryWrites(disk: Disk): JournalWrite[] {
  const summaries = journalSegmentPaths(disk).flatMap((path) => {
    const bytes = readFile(disk, path);
    return frameOffsets(disk, path)
      .filter((offset) => offset + FRAME_HEADER_BYTES <= bytes.length)
      .map((offset) => {
        const [term, last, lastTerm] = [32, 40, 48].map((at) => Number(bytes.readBigUInt64BE(offset + at)));
        return { path, offset, last: last!, context: `${term} ${lastTerm} ${bytes.readUInt32BE(offset + 56)}` };
      });
  });
  return summaries.slice(1, -UNPROVEN_FRAMES).flatMap(({ context, ...write }, at) => {
    const before = summaries[at]!;
    return before.context === context && before.last < write.last ? [{ ...write, first: before.last + 1 }] : [];
  });
}

/** Flips a bit in the last frame. The leader, which may have the only other copy, often stops too. */
export function corruptLastJournalFrame(member: SimMember, random: Random): void {
  const { world } = member;
  const leader = world.leader();
  loseWrites(member, (disk, path, frames) =>
    disk.damage(path, frames.at(-1)! + random.below(FRAME_HEADER_BYTES + 24), 1 << random.below(8)),
  );
  world.crash(member, 100 + random.below(1000));
  if (leader !== undefined && leader !== member && random.below(2) === 0) world.crash(leader, 8000);
}

/** Cuts the newest segment within any of its frames. */
export function truncateJournal(member: SimMember, random: Random): void {
  loseWrites(member, (disk, path, frames) =>
    disk.open(path).truncateSync(frames[random.below(frames.length)]! + 1 + random.below(FRAME_HEADER_BYTES)),
  );
  member.world.crash(member, 100 + random.below(3000));
}

/**
 * Removes whole frames, which leaves no evidence on the disk. That is within the fault model only if a leader proves the
 * loss before the member takes part in an election, so the proof arrives at once.
 */
export function rollBackJournal(member: SimMember): void {
  const { world, id } = member;
  const leader = world.leader();
  if (
    leader === undefined ||
    leader === member ||
    readInstalledSnapshotRecord(member.disk, SIM_NAME_DIRECTORY) !== undefined
  )
    return;
  const { replicator } = leader.running!;
  const commit = Math.min(replicator.committedIndex, replicator.progressOf(id)?.match ?? 0) as LogIndex;
  const firstInSegment = firstIndexOfNewestSegment(member.disk);
  const { term, firstIndex } = member.running!.replicator;
  if (firstIndex >= firstInSegment || commit < firstInSegment || term !== replicator.term) return;
  loseWrites(member, (disk, path, frames) => disk.open(path).truncateSync(frames[0]!));
  member.start();
  const heartbeat = { type: 'heartbeat', from: leader.id, to: id, term, commit, readContext: 0 } as const;
  member.receive(
    leader.endpoint,
    {
      ...heartbeat,
      commitTerm: raftMemberInternalsOf(replicatorInternalsOf(replicator).core!).log.term(commit) ?? (0 as Term),
    },
    replicator.retention.durableIndexReport,
  );
}

/** Stops the member, and calls `damage` with its newest segment and the offsets of the frames in it. */
function loseWrites(member: SimMember, damage: (disk: SimulatedDisk, path: string, frames: number[]) => void): void {
  member.crash();
  // Without its first entries, a member would not know its group.
  if (firstIndexOfNewestSegment(member.disk) <= member.world.history.baseIndex + 1) return;
  member.rewriteDisk((disk) => {
    const path = journalSegmentPaths(disk).at(-1)!;
    const frames = frameOffsets(disk, path);
    if (frames.length === 0 || frames.at(-1)! + FRAME_HEADER_BYTES + 24 > disk.open(path).size()) return;
    member.hasLostWrites = true;
    damage(disk, path, frames);
  });
}

/** Flips a bit in the value of any row, or of many rows, so that a call meets the damage before the scrub does. */
export function flipBitInStoreRows(member: SimMember, random: Random): void {
  corrupt(member, ({ store }) => {
    const rows: [Uint8Array, Uint8Array][] = [];
    store.range(STORE_DIGEST_KEY, DIGEST_RANGE_END_KEY, (key, value) => rows.push([key, value]) > 0);
    for (let count = random.below(2) === 0 ? 1 : rows.length / 8; count > 0; count--) {
      const [key, intact] = rows[random.below(rows.length)]!;
      const value = Buffer.from(intact);
      value[random.below(value.length)]! ^= 1 << random.below(8);
      store.write((writer) => writer.put(key, value));
    }
  });
}

/** Adds an intact row that the digest does not cover, as if the disk had lost its deletion. */
export function resurrectDeletedRow(member: SimMember): void {
  corrupt(member, ({ store }) =>
    store.write((writer) => writer.put(UNUSED_ROW_KEY, appendRowChecksum(UNUSED_ROW_KEY, UNUSED_ROW_KEY))),
  );
}

/** Writes a row that no entry has asked for, as a nondeterministic bug would. */
export function injectStateDivergence(member: SimMember): void {
  corrupt(member, ({ verified, replicator }) => {
    verified!.write((writer) => writer.put(UNUSED_ROW_KEY, UNUSED_ROW_KEY));
    replicator.loop.listener!.onApplied();
  });
}

function corrupt({ running, world }: SimMember, change: (running: VolatileMemberState) => void): void {
  // The checks of a federation read the stores of its members.
  if (running?.verified === undefined || running.machine.appliedIndex === 0 || world.place !== undefined) return;
  world.hasSpoiledStore = true;
  running.store.isSpoiled = true;
  change(running);
}
