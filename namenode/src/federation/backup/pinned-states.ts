import type { Clock, Timer } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type RaftGroup, restoredGroupAncestors } from '../../consensus/replicator/index.js';
import type { BackedUpState, BackupPageProto, BackupPageRequestProto } from '../../generated/backup.js';
import { NOT_LEADER_REFUSAL } from '../links/index.js';
import type { BackupStateReader } from './state-reader.js';

/**
 * A pinned state is released after this long without a read. While pinned, the store cannot reuse the space of old
 * rows.
 */
const IDLE_MS = 120_000;
/** The maximum number of concurrent backups. Each one uses a CPU core. */
const MAX_PINNED_STATES = 4;

const TOO_MANY = failure('RetriableException', `${MAX_PINNED_STATES} backups are already in progress`);
const RELEASED = failure(
  'RetriableException',
  `A namenode no longer has the state for this backup: it was restarted, or the backup was not read for ${IDLE_MS / 1000} s`,
);

interface PinnedState {
  readonly reader: BackupStateReader;
  /** The log index of the pinned state; undefined while a new state is being pinned. */
  index: number | undefined;
  idle: Timer | undefined;
}

/**
 * The store states that this namenode retains for running backups. A state is pinned on the leader, and is retained
 * after a failover.
 */
export class PinnedBackupStates {
  private readonly group: RaftGroup;
  private readonly clock: Clock;
  private readonly openReader: () => BackupStateReader;
  private readonly pinnedStates = new Map<number, PinnedState>();

  constructor(group: RaftGroup, clock: Clock, openReader: () => BackupStateReader) {
    this.group = group;
    this.clock = clock;
    this.openReader = openReader;
  }

  /** Pins a state that includes all previously acknowledged changes. Replaces any earlier state of the same backup. */
  pin(backupId: number, done: (state: BackedUpState | Failure) => void): void {
    const { group, pinnedStates } = this;
    if (!pinnedStates.has(backupId) && pinnedStates.size >= MAX_PINNED_STATES) {
      done(TOO_MANY);
      return;
    }
    const pin = pinnedStates.get(backupId) ?? { reader: this.openReader(), index: undefined, idle: undefined };
    pinnedStates.set(backupId, pin);
    pin.index = undefined;
    this.keep(backupId, pin);
    group.readIndex({
      refused: () => done(NOT_LEADER_REFUSAL),
      readable: () => {
        if (pinnedStates.get(backupId) !== pin) return done(RELEASED);
        pin.reader.pin((state) => {
          if (isFailure(state)) return done(state);
          pin.index = state.index;
          const lastMemberId = group.members.reduce((last, { id }) => Math.max(last, id), 0);
          done({ ...state, lastMemberId, lineage: restoredGroupAncestors(group.incarnation) });
        });
      },
    });
  }

  page({ backupId, index, from }: BackupPageRequestProto, done: (page: BackupPageProto | Failure) => void): void {
    const pin = this.pinnedStates.get(backupId);
    if (pin?.index !== index) {
      done(RELEASED);
      return;
    }
    this.keep(backupId, pin);
    // A delayed retry of `pin` may have replaced the state in the meantime.
    pin.reader.page(from, (page) => done(pin.index === index ? page : RELEASED));
  }

  release(backupId: number): void {
    const pin = this.pinnedStates.get(backupId);
    this.pinnedStates.delete(backupId);
    pin?.idle?.cancel();
    pin?.reader.close();
  }

  close(): void {
    for (const backupId of [...this.pinnedStates.keys()]) this.release(backupId);
  }

  private keep(backupId: number, pin: PinnedState): void {
    pin.idle?.cancel();
    pin.idle = this.clock.setTimer(IDLE_MS, () => this.release(backupId));
  }
}
