import { AssertionFailure, assert } from '@rfs/base/assert';
import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import type { StorageRef } from '../block-events/events.js';
import { type RowKeyBuilder, TablePrefix, tableKeyBounds } from './keys.js';

/** The longest name of a user, a group or a client, in UTF-16 units. */
export const MAX_PRINCIPAL_NAME_LENGTH = 512;
/** The maximum number of owners and groups. Every namenode keeps them all in memory. */
export const MAX_OWNERS_AND_GROUPS = 1 << 18;

/**
 * Stores owners, groups and storages as small numbers. A name gets its number when the log first contains it, so the
 * numbers are the same on every namenode. A number is never removed.
 */
export class StringTable {
  private readonly numbers = new Map<string, number>();
  private readonly texts: string[] = [];
  private readonly storageNumbers = new Map<string, number>();
  private readonly storages: StorageRef[] = [];
  private readonly writer = new ByteWriter(256);

  /** The number of names of owners and groups. It only grows. */
  get count(): number {
    return this.texts.length;
  }

  /** Removes all names, because the store was replaced. */
  clear(): void {
    this.numbers.clear();
    this.texts.length = 0;
    this.storageNumbers.clear();
    this.storages.length = 0;
  }

  load(store: StoreReader): void {
    const reader = new ByteReader(new Uint8Array(0));
    store.range(...tableKeyBounds(TablePrefix.NAMES), (_key, value) => {
      reader.reset(value);
      const text = reader.utf8(value.length);
      this.numbers.set(text, this.texts.length);
      this.texts.push(text);
      return true;
    });
    store.range(...tableKeyBounds(TablePrefix.STORAGES), (_key, value) => {
      reader.reset(value);
      const datanodeUuid = reader.utf8(reader.varint32());
      const ref: StorageRef = { datanodeUuid, storageId: reader.utf8(reader.remaining) };
      this.storageNumbers.set(storageText(ref), this.storages.length);
      this.storages.push(ref);
      return true;
    });
  }

  /** The number of an owner's or a group's name; -1 for an unknown name. */
  find(text: string): number {
    return this.numbers.get(text) ?? -1;
  }

  /** Refuses a name that is new and does not fit into the table. Must be called before `intern`. */
  checkRoomFor(text: string | undefined): HdfsFailure<'IOException'> | undefined {
    if (text === undefined) return undefined;
    if (text.length > MAX_PRINCIPAL_NAME_LENGTH) {
      return failure(
        'IOException',
        `The name of an owner or a group has more than ${MAX_PRINCIPAL_NAME_LENGTH} characters`,
      );
    }
    if (this.count < MAX_OWNERS_AND_GROUPS || this.numbers.has(text)) return undefined;
    const limit = `the filesystem has reached its limit of ${MAX_OWNERS_AND_GROUPS} owners and groups`;
    return failure('IOException', `${text} cannot own anything: ${limit}. Use a name that has owned something before`);
  }

  /** True when the log has named this storage before. */
  hasStorage(ref: StorageRef): boolean {
    return this.storageNumbers.has(storageText(ref));
  }

  text(number: number): string {
    const text = this.texts[number];
    // PERF: this does not use `assert`, because the message would be built on every call.
    if (text === undefined) throw new AssertionFailure(`no owner or group has the number ${number}`);
    return text;
  }

  storage(number: number): StorageRef {
    const ref = this.storages[number];
    assert(ref !== undefined, `no storage has the number ${number}`);
    return ref;
  }

  intern(text: string, store: StoreWriter, keys: RowKeyBuilder): number {
    const known = this.numbers.get(text);
    if (known !== undefined) return known;
    const number = this.texts.length;
    this.writer.reset();
    this.writer.utf8(text);
    store.put(keys.small(TablePrefix.NAMES, number), this.writer.written());
    this.numbers.set(text, number);
    this.texts.push(text);
    return number;
  }

  internStorage(ref: StorageRef, store: StoreWriter, keys: RowKeyBuilder): number {
    const text = storageText(ref);
    const known = this.storageNumbers.get(text);
    if (known !== undefined) return known;
    const number = this.storages.length;
    this.writer.reset();
    this.writer.string(ref.datanodeUuid);
    this.writer.utf8(ref.storageId);
    store.put(keys.small(TablePrefix.STORAGES, number), this.writer.written());
    this.storageNumbers.set(text, number);
    this.storages.push({ datanodeUuid: ref.datanodeUuid, storageId: ref.storageId });
    return number;
  }
}

function storageText(ref: StorageRef): string {
  return `${ref.datanodeUuid}\n${ref.storageId}`;
}
