import { unreachable } from '@rfs/base/assert';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { ImportedBlock, NamespaceBlockListener, StorageRef } from './events.js';

type EventKind = Exclude<keyof NamespaceBlockListener, 'blockImported' | 'importEnded'>;

/** One event. Fields that its kind does not have are 0 or empty. */
interface KeptEvent {
  readonly kind: EventKind;
  readonly block: BlockId;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  readonly inode: InodeId;
  readonly redundancy: Redundancy;
  readonly recoveryStamp: GenerationStamp;
  readonly truncateBytes: number;
  readonly copy: BlockId;
  readonly expected: readonly StorageRef[];
}

const NO_INODE = 0 as InodeId;
const NO_STAMP = 0 as GenerationStamp;
const NO_RECOVERY = { recoveryStamp: NO_STAMP, truncateBytes: 0, copy: 0 as BlockId };
const NO_STORAGES: readonly StorageRef[] = [];

/** Collects the events of a batch for the block manager until the batch's transaction is committed. */
export class BlockEventBuffer implements NamespaceBlockListener {
  private events: (KeptEvent | ((target: NamespaceBlockListener) => void))[] = [];

  /** Sends all buffered events in order, and clears the buffer. */
  publish(target: NamespaceBlockListener): void {
    const { events } = this;
    if (events.length === 0) return;
    this.events = [];
    for (const event of events) {
      if (typeof event === 'function') event(target);
      else deliverOne(target, event);
    }
  }

  blockAllocated(
    block: BlockId,
    stamp: GenerationStamp,
    inode: InodeId,
    redundancy: Redundancy,
    expected: readonly StorageRef[],
  ): void {
    this.keep('blockAllocated', block, stamp, 0, expected, inode, redundancy);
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
    const recovery = { recoveryStamp, truncateBytes, copy };
    this.keep('blockRecoveryStarted', block, stamp, lengthBytes, expected, NO_INODE, 0, recovery);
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
    this.keep('replicationChanged', block, NO_STAMP, 0, NO_STORAGES, NO_INODE, replication);
  }

  blockMoved(block: BlockId, inode: InodeId, redundancy: Redundancy): void {
    this.keep('blockMoved', block, NO_STAMP, 0, NO_STORAGES, inode, redundancy);
  }

  blockImported(block: ImportedBlock): void {
    this.events.push((target) => target.blockImported(block));
  }

  blockReleased(block: BlockId, inode: InodeId): void {
    this.keep('blockReleased', block, NO_STAMP, 0, NO_STORAGES, inode);
  }

  importEnded(importId: number, isCommitted: boolean): void {
    this.events.push((target) => target.importEnded(importId, isCommitted));
  }

  private keep(
    kind: EventKind,
    block: BlockId,
    stamp: GenerationStamp,
    lengthBytes: number,
    expected = NO_STORAGES,
    inode = NO_INODE,
    redundancy: Redundancy = 0,
    recovery = NO_RECOVERY,
  ): void {
    const { recoveryStamp, truncateBytes, copy } = recovery;
    const where = { inode, redundancy, recoveryStamp, truncateBytes, copy, expected };
    this.events.push({ kind, block, stamp, lengthBytes, ...where });
  }
}

function deliverOne(target: NamespaceBlockListener, event: KeptEvent): void {
  const { kind, block, stamp, lengthBytes, inode, redundancy, expected } = event;
  switch (kind) {
    case 'blockAllocated':
      target.blockAllocated(block, stamp, inode, redundancy, expected);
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
      target.replicationChanged(block, redundancy as number);
      return;
    case 'blockMoved':
      target.blockMoved(block, inode, redundancy);
      return;
    case 'blockReleased':
      target.blockReleased(block, inode);
      return;
    default:
      unreachable(kind);
  }
}
