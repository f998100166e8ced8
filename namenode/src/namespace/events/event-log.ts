import { unreachable } from '@rfs/base/assert';
import { type ByteReader, type ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import type { NamespaceEvents, StorageRef } from './events.js';

type EventKind = keyof NamespaceEvents;

/** In the effects of a batch, a kind is its position here. */
const KINDS: readonly EventKind[] = [
  'blockAllocated',
  'blockReopened',
  'blockRecoveryStarted',
  'blockCommitted',
  'blockCompleted',
  'blockRemoved',
  'replicationChanged',
  'blockMoved',
];

/** One event. Fields that its kind does not have are 0 or empty. */
interface KeptEvent {
  readonly kind: EventKind;
  readonly block: BlockId;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  readonly inode: InodeId;
  readonly replication: number;
  readonly recoveryStamp: GenerationStamp;
  readonly truncateBytes: number;
  readonly copy: BlockId;
  readonly expected: readonly StorageRef[];
}

const NO_INODE = 0 as InodeId;
const NO_STAMP = 0 as GenerationStamp;
const NO_ORDER = { recoveryStamp: NO_STAMP, truncateBytes: 0, copy: 0 as BlockId };
const NOWHERE: readonly StorageRef[] = [];

/** Collects the events of a batch for the block manager until the batch's transaction is committed. */
export class EventLog implements NamespaceEvents {
  private events: KeptEvent[] = [];

  /** The number of events that are waiting. */
  get count(): number {
    return this.events.length;
  }

  /** Sends all events in order, and removes them. */
  tell(target: NamespaceEvents): void {
    const { events } = this;
    if (events.length === 0) return;
    this.events = [];
    for (const event of events) tellOne(target, event);
  }

  /** Writes all events that are waiting, each after the byte `mark`. */
  encode(writer: ByteWriter, mark: number): void {
    for (const event of this.events) {
      writer.uint8(mark);
      writer.uint8(KINDS.indexOf(event.kind));
      writer.varintId(event.block);
      writer.varint64(event.stamp);
      writer.varint64(event.lengthBytes);
      writer.varint32(event.expected.length);
      for (const { datanodeUuid, storageId } of event.expected) {
        writer.string(datanodeUuid);
        writer.string(storageId);
      }
      writer.varint64(event.inode);
      writer.varint32(event.replication);
      writer.varint64(event.recoveryStamp);
      writer.zigzag64(event.truncateBytes);
      writer.varintId(event.copy);
    }
  }

  /** Adds an event that `encode` has written. Its mark is read already. Throws MalformedBytes. */
  decodeOne(reader: ByteReader): void {
    const kind = KINDS[reader.uint8()];
    const block = reader.varintId() as BlockId;
    if (kind === undefined || Number.isNaN(block)) throw new MalformedBytes('an event of an unknown kind or block');
    const stamp = reader.varint64() as GenerationStamp;
    const lengthBytes = reader.varint64();
    const expected: StorageRef[] = [];
    for (let count = reader.varint32(); count > 0; count--) {
      expected.push({ datanodeUuid: reader.utf8(reader.varint32()), storageId: reader.utf8(reader.varint32()) });
    }
    const inode = reader.varint64() as InodeId;
    const replication = reader.varint32();
    const recoveryStamp = reader.varint64() as GenerationStamp;
    const order = { recoveryStamp, truncateBytes: reader.zigzag64(), copy: reader.varintId() as BlockId };
    this.keep(kind, block, stamp, lengthBytes, expected, inode, replication, order);
  }

  blockAllocated(
    block: BlockId,
    stamp: GenerationStamp,
    inode: InodeId,
    replication: number,
    expected: readonly StorageRef[],
  ): void {
    this.keep('blockAllocated', block, stamp, 0, expected, inode, replication);
  }

  blockReopened(block: BlockId, stamp: GenerationStamp, lengthBytes: number, expected: readonly StorageRef[]): void {
    this.keep('blockReopened', block, stamp, lengthBytes, expected);
  }

  blockRecoveryStarted(
    block: BlockId,
    stamp: GenerationStamp,
    lengthBytes: number,
    recoveryStamp: GenerationStamp,
    truncateBytes: number,
    expected: readonly StorageRef[],
    copy: BlockId,
  ): void {
    const order = { recoveryStamp, truncateBytes, copy };
    this.keep('blockRecoveryStarted', block, stamp, lengthBytes, expected, NO_INODE, 0, order);
  }

  blockCommitted(block: BlockId, stamp: GenerationStamp, lengthBytes: number): void {
    this.keep('blockCommitted', block, stamp, lengthBytes);
  }

  blockCompleted(block: BlockId, stamp: GenerationStamp, lengthBytes: number): void {
    this.keep('blockCompleted', block, stamp, lengthBytes);
  }

  blockRemoved(block: BlockId): void {
    this.keep('blockRemoved', block, NO_STAMP, 0);
  }

  replicationChanged(block: BlockId, replication: number): void {
    this.keep('replicationChanged', block, NO_STAMP, 0, NOWHERE, NO_INODE, replication);
  }

  blockMoved(block: BlockId, inode: InodeId, replication: number): void {
    this.keep('blockMoved', block, NO_STAMP, 0, NOWHERE, inode, replication);
  }

  private keep(
    kind: EventKind,
    block: BlockId,
    stamp: GenerationStamp,
    lengthBytes: number,
    expected = NOWHERE,
    inode = NO_INODE,
    replication = 0,
    order = NO_ORDER,
  ): void {
    const { recoveryStamp, truncateBytes, copy } = order;
    const where = { inode, replication, recoveryStamp, truncateBytes, copy, expected };
    this.events.push({ kind, block, stamp, lengthBytes, ...where });
  }
}

function tellOne(target: NamespaceEvents, event: KeptEvent): void {
  const { kind, block, stamp, lengthBytes, inode, replication, expected } = event;
  switch (kind) {
    case 'blockAllocated':
      target.blockAllocated(block, stamp, inode, replication, expected);
      return;
    case 'blockReopened':
      target.blockReopened(block, stamp, lengthBytes, expected);
      return;
    case 'blockRecoveryStarted': {
      const { recoveryStamp, truncateBytes, copy } = event;
      target.blockRecoveryStarted(block, stamp, lengthBytes, recoveryStamp, truncateBytes, expected, copy);
      return;
    }
    case 'blockCommitted':
      target.blockCommitted(block, stamp, lengthBytes);
      return;
    case 'blockCompleted':
      target.blockCompleted(block, stamp, lengthBytes);
      return;
    case 'blockRemoved':
      target.blockRemoved(block);
      return;
    case 'replicationChanged':
      target.replicationChanged(block, replication);
      return;
    case 'blockMoved':
      target.blockMoved(block, inode, replication);
      return;
    default:
      unreachable(kind);
  }
}
