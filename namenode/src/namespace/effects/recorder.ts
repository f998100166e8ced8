import { ByteWriter } from '@rfs/base/bytes';
import type { StoreWriter } from '@rfs/base/store';
import type { EventLog } from '../events/event-log.js';
import { FOLLOWED, isStateKey, Step } from './format.js';

/** A few commands can write very many rows. Then the commands are the better thing to send. */
const MOST_BYTES = 1 << 20;
/** About as many bytes. One command can send an event for each block of a file. */
const MOST_EVENTS = 1 << 16;

/** Passes the changes of a batch on to its transaction, and records them for other replicas. */
export class Recorder implements StoreWriter {
  private readonly steps = new ByteWriter(1 << 16);
  private transaction!: StoreWriter;
  /** False when the batch has done something that effects cannot describe. */
  private isWhole = false;

  begin(transaction: StoreWriter): void {
    this.transaction = transaction;
    this.steps.reset();
    this.isWhole = true;
  }

  /** The effects, valid until the next batch; undefined when other replicas must apply the commands. */
  end(events: EventLog): Uint8Array | undefined {
    if (!this.isWhole || events.count > MOST_EVENTS) return undefined;
    events.encode(this.steps, Step.EVENT);
    return this.steps.written();
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.transaction.get(key);
  }

  range(...visit: Parameters<StoreWriter['range']>): void {
    this.transaction.range(...visit);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    if (this.beginRow(Step.PUT, key)) this.steps.delimited(value);
    this.transaction.put(key, value);
  }

  delete(key: Uint8Array): void {
    this.beginRow(Step.DELETE, key);
    this.transaction.delete(key);
  }

  /** See `Tree.directoryChanged`. */
  directoryChanged(id: number): void {
    if (!this.isWhole) return;
    this.steps.uint8(Step.DIRECTORY_CHANGED);
    this.steps.varint64(id);
  }

  /** Returns false when nothing is recorded any more. */
  private beginRow(step: number, key: Uint8Array): boolean {
    const { steps } = this;
    this.isWhole &&= steps.offset < MOST_BYTES && (FOLLOWED[key[0] as number] === 1 || isStateKey(key));
    if (!this.isWhole) return false;
    steps.uint8(step);
    steps.delimited(key);
    return true;
  }
}
