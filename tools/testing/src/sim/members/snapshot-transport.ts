import { crc32c } from '@rfs/base/checksum';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { CommittedEntries, CommittedRange } from '@rfs/namenode/consensus/journal';
import type { PeerId, RaftSnapshotMeta } from '@rfs/namenode/consensus/raft';
import type {
  RaftSnapshotChunk,
  RaftSnapshotOffer,
  RaftSnapshotTransport,
} from '@rfs/namenode/consensus/state-transfer';
import { failure } from '@rfs/protocol/exceptions';
import type { SimProcess } from '../world/process.js';
import type { SimMember, SimWorld, VolatileMemberState } from '../world/types.js';

const TIMEOUT_MS = 1000;
/** Small, so that a state is sent in several pieces. */
const PIECE_BYTES = 1000;
const BATCH_ENTRIES = 20;
/** One in this many pieces is damaged in the network. */
const DAMAGED_ONE_IN = 50;

type Done<T> = (result: T | Failure) => void;

/** Fetches the states and entries of other members over simulated links. */
export class SimSnapshotTransport implements RaftSnapshotTransport {
  private readonly world: SimWorld;
  private readonly member: SimMember;
  private readonly process: SimProcess;

  constructor(world: SimWorld, member: SimMember, process: SimProcess) {
    this.world = world;
    this.member = member;
    this.process = process;
  }

  offer(from: PeerId, index: LogIndex, done: Done<RaftSnapshotOffer>): void {
    this.call(from, done, ({ source }, back) => {
      if (source === undefined) back(failure('UnsupportedOperationException', 'A journal node has no state'));
      else source.offer(index, back);
    });
  }

  read(from: PeerId, id: number, offset: number, done: Done<RaftSnapshotChunk>): void {
    this.call(from, done, ({ source }, back) => {
      const whole = source?.read(id, offset) ?? failure('FileNotFoundException', 'This node keeps no copies');
      back(isFailure(whole) ? whole : this.pieceOf(whole));
    });
  }

  /** Asks `from` where its journal begins. */
  journalStart(from: PeerId, done: Done<RaftSnapshotMeta>): void {
    this.call(from, done, ({ replicator }, back) =>
      back(replicator.retention.journalStart ?? failure('RetriableException', 'This node has no group yet')),
    );
  }

  /** See `CommittedEntryFetcher`. Each response has only a few entries, so that a gap takes several. */
  readEntries(from: PeerId, range: CommittedRange, done: Done<CommittedEntries>): void {
    this.call(from, done, ({ replicator }, back) => {
      if (replicator.self !== from) back(failure('AccessControlException', `Member ${from} is not here`));
      else {
        const { previousTerm, entries } = replicator.readCommitted(range);
        back({ previousTerm, entries: entries.slice(0, BATCH_ENTRIES) });
      }
    });
  }

  close(): void {}

  private call<T>(from: PeerId, done: Done<T>, work: (running: VolatileMemberState, back: Done<T>) => void): void {
    let isPending = true;
    const end = (result: T | Failure): void => {
      if (!isPending) return;
      isPending = false;
      late.cancel();
      done(result);
    };
    const late = this.process.setTimer(TIMEOUT_MS, () => end(failure('SocketTimeoutException', 'No answer')));
    const to = this.world.memberOf(from);
    if (to === undefined) return;
    this.world.query(this.member, to, work, (result: T | Failure) =>
      this.process.receive(to.endpoint, () => end(result)),
    );
  }

  private pieceOf({ data }: RaftSnapshotChunk): RaftSnapshotChunk {
    const piece = Uint8Array.from(data.subarray(0, PIECE_BYTES));
    const checksum = crc32c(piece);
    if (piece.length > 0 && this.world.random.below(DAMAGED_ONE_IN) === 0) piece[0]! ^= 1;
    return { data: piece, checksum };
  }
}
