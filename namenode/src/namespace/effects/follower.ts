import { ByteReader, MalformedBytes, ReusedBytes } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { StoreWriter } from '@rfs/base/store';
import type { BatchRows } from '../batch-rows.js';
import type { RetryCache } from '../retries/retry-cache.js';
import { idInKey, Table } from '../rows/keys.js';
import { decodeHolder, decodeInodeId, decodeState } from '../rows/records.js';
import { InodeKind } from '../tree/inode.js';
import { FOLLOWED, isStateKey, Step } from './format.js';

/** Writes the effects that another replica has recorded, and keeps everything in memory in step with the rows. */
export class EffectFollower {
  private readonly steps = new ByteReader(new Uint8Array(0));
  private readonly row = new ByteReader(new Uint8Array(0));
  private readonly key = new ReusedBytes();
  private readonly value = new ReusedBytes();
  /** The directory of the last entry that has changed. */
  private parent = -1;

  /** Throws MalformedBytes or AssertionFailure for effects that make no sense. The memory is not valid then. */
  follow(effects: Uint8Array, writer: StoreWriter, view: BatchRows, retries: RetryCache): void {
    const { steps } = this;
    steps.reset(effects);
    this.parent = -1;
    while (steps.remaining > 0) {
      const step = steps.uint8();
      if (step === Step.PUT || step === Step.DELETE) {
        const key = this.next(this.key);
        const value = step === Step.PUT ? this.next(this.value) : undefined;
        this.remember(key, value, view, retries);
        if (value === undefined) writer.delete(key);
        else writer.put(key, value);
      } else if (step === Step.DIRECTORY_CHANGED) {
        const id = steps.varint64();
        view.tree.directoryChanged?.(id);
        view.tree.dropById(id);
      } else if (step === Step.EVENT) view.events.decodeOne(steps);
      else throw new MalformedBytes(`effects with a step of kind ${step}`);
    }
    retries.followTo(view.state.appliedIndex);
  }

  /** The next key or value. PERF: a copy of a few bytes costs less than a new view of them. */
  private next(into: ReusedBytes): Uint8Array {
    const { steps } = this;
    const length = steps.varint32();
    const start = steps.offset;
    steps.skip(length);
    return into.copy(steps.buffer, start, steps.offset);
  }

  /** Updates what is in memory about a row. `value` is undefined for a deleted row. */
  private remember(key: Uint8Array, value: Uint8Array | undefined, view: BatchRows, retries: RetryCache): void {
    const table = key[0] as number;
    if (table === Table.ENTRIES) this.rememberEntry(idInKey(key), value, view);
    else if (table === Table.OPEN_FILES) {
      const inode = idInKey(key) as InodeId;
      if (value === undefined) view.leases.remove(inode);
      else view.leases.set(inode, decodeHolder(this.readerOf(value)));
    } else if (table === Table.RETRY) retries.followRow(new ByteReader(key, 1).uint32(), value);
    else if (table === Table.ACLS) view.tree.dropById(idInKey(key));
    else if (value !== undefined && isStateKey(key)) Object.assign(view.state, decodeState(this.readerOf(value)));
    else if (FOLLOWED[table] !== 1) throw new MalformedBytes(`effects with a row of table ${table}`);
  }

  private rememberEntry(parent: number, value: Uint8Array | undefined, { tree }: BatchRows): void {
    if (parent !== this.parent) tree.entriesChanged(parent);
    this.parent = parent;
    if (value?.[0] === InodeKind.DIRECTORY) tree.refresh(decodeInodeId(this.readerOf(value)), value);
  }

  private readerOf(value: Uint8Array): ByteReader {
    this.row.reset(value);
    return this.row;
  }
}
