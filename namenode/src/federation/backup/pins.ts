import type { Clock, Timer } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { Group } from '../../consensus/replicator/index.js';
import type { BackedUpState, BackupPageProto, BackupPageRequestProto } from '../../generated/backup.js';
import { NOT_LEADING } from '../links/index.js';
import type { StateReader } from './state-reader.js';

/** A pinned state that nobody reads for this long is released. Until then the store cannot use the space of old rows again. */
const IDLE_MS = 120_000;
/** Each uses a processor core. */
const MAX_PINS = 4;

const TOO_MANY = failure('RetriableException', `${MAX_PINS} backups are being taken already`);
const RELEASED = failure(
  'RetriableException',
  `A namenode no longer has the state for this backup: it was restarted, or nobody has read for ${IDLE_MS / 1000} s`,
);

interface Pin {
  readonly reader: StateReader;
  /** The log index of the state; undefined while another one is being pinned. */
  index: number | undefined;
  idle: Timer | undefined;
}

/** The states that this namenode keeps for running backups. It pins them as the leader, and keeps them after a failover. */
export class Pins {
  private readonly group: Group;
  private readonly clock: Clock;
  private readonly openReader: () => StateReader;
  private readonly pins = new Map<number, Pin>();

  constructor(group: Group, clock: Clock, openReader: () => StateReader) {
    this.group = group;
    this.clock = clock;
    this.openReader = openReader;
  }

  /** Pins a state that has all changes which were confirmed before. It replaces an earlier one of this backup. */
  pin(backupId: number, done: (state: BackedUpState | Failure) => void): void {
    const { group, pins } = this;
    if (!pins.has(backupId) && pins.size >= MAX_PINS) {
      done(TOO_MANY);
      return;
    }
    const pin = pins.get(backupId) ?? { reader: this.openReader(), index: undefined, idle: undefined };
    pins.set(backupId, pin);
    pin.index = undefined;
    this.keep(backupId, pin);
    group.readIndex({
      refused: () => done(NOT_LEADING),
      readable: () => {
        if (pins.get(backupId) !== pin) return done(RELEASED);
        pin.reader.pin((state) => {
          if (isFailure(state)) return done(state);
          pin.index = state.index;
          done({ ...state, lastMemberId: group.members.reduce((last, { id }) => Math.max(last, id), 0) });
        });
      },
    });
  }

  page({ backupId, index, from }: BackupPageRequestProto, done: (page: BackupPageProto | Failure) => void): void {
    const pin = this.pins.get(backupId);
    if (pin?.index !== index) {
      done(RELEASED);
      return;
    }
    this.keep(backupId, pin);
    // A delayed repetition of `pin` may have replaced the state meanwhile.
    pin.reader.page(from, (page) => done(pin.index === index ? page : RELEASED));
  }

  release(backupId: number): void {
    const pin = this.pins.get(backupId);
    this.pins.delete(backupId);
    pin?.idle?.cancel();
    pin?.reader.close();
  }

  close(): void {
    for (const backupId of [...this.pins.keys()]) this.release(backupId);
  }

  private keep(backupId: number, pin: Pin): void {
    pin.idle?.cancel();
    pin.idle = this.clock.setTimer(IDLE_MS, () => this.release(backupId));
  }
}
