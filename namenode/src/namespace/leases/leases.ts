import { ByteReader } from '@rfs/base/bytes';
import { IdToIntMap } from '@rfs/base/collections';
import type { InodeId } from '@rfs/base/ids';
import type { Store } from '@rfs/base/store';
import { idInRowKey, TablePrefix } from '../rows/keys.js';
import { decodeLeaseHolder } from '../rows/records.js';
import { TableWalk } from '../rows/table-walk.js';
import { END_OF_LINKED_LIST, OpenFileLinkedLists } from './open-file-lists.js';

/** A lease holder: a client with open files. The files form a list in the order in which they were opened. */
class Holder {
  readonly name: string;
  readonly number: number;
  count = 0;
  first = END_OF_LINKED_LIST;
  last = END_OF_LINKED_LIST;

  constructor(name: string, number: number) {
    this.name = name;
    this.number = number;
  }
}

/**
 * Which client has which files open: the rows of open files, in memory. The time of the last renewal of a lease is not
 * stored here, because only the leader knows it. For a new leader, every lease counts as just renewed
 * (LeaseManager.renewAllLeases).
 */
export class OpenFileLeaseIndex {
  private holders = new Map<string, Holder>();
  private byNumber: (Holder | undefined)[] = [];
  private freeNumbers: number[] = [];
  private files = new OpenFileLinkedLists();
  /** The slot of each open file in `files`. */
  private places = new IdToIntMap();
  private readonly walk = new TableWalk(TablePrefix.OPEN_FILES);
  private readonly reader = new ByteReader(new Uint8Array(0));

  get fileCount(): number {
    return this.places.size;
  }

  get holderCount(): number {
    return this.holders.size;
  }

  fileCountOf(holder: string): number {
    return this.holders.get(holder)?.count ?? 0;
  }

  holderOf(inode: InodeId): string | undefined {
    const place = this.places.get(inode);
    return place === IdToIntMap.ABSENT ? undefined : this.holderAt(place).name;
  }

  /** The files of a holder. The caller must use the result before the next change. */
  *filesOf(holder: string): Generator<InodeId> {
    const { files } = this;
    const known = this.holders.get(holder);
    if (known === undefined) return;
    for (let at = known.first; at !== END_OF_LINKED_LIST; at = files.after(at)) yield files.inode(at);
  }

  allHolders(): Iterable<string> {
    return this.holders.keys();
  }

  set(inode: InodeId, name: string): void {
    const known = this.places.get(inode);
    if (known !== IdToIntMap.ABSENT) {
      if (this.holderAt(known).name === name) return;
      this.remove(inode);
    }
    const { files } = this;
    const holder = this.holders.get(name) ?? this.addHolder(name);
    const { last } = holder;
    const place = files.add(inode, holder.number, last);
    this.places.set(inode, place);
    if (last === END_OF_LINKED_LIST) holder.first = place;
    else files.setAfter(last, place);
    holder.last = place;
    holder.count++;
  }

  remove(inode: InodeId): void {
    const place = this.places.delete(inode);
    if (place === IdToIntMap.ABSENT) return;
    const { files } = this;
    const holder = this.holderAt(place);
    const before = files.before(place);
    const after = files.after(place);
    if (before === END_OF_LINKED_LIST) holder.first = after;
    else files.setAfter(before, after);
    if (after === END_OF_LINKED_LIST) holder.last = before;
    else files.setBefore(after, before);
    files.release(place);
    holder.count--;
    if (holder.count > 0) return;
    this.holders.delete(holder.name);
    this.byNumber[holder.number] = undefined;
    this.freeNumbers.push(holder.number);
  }

  /**
   * Reads at most `rows` more rows from `store`. Returns true when all are read. The store must not change between the
   * calls.
   */
  loadSome(store: Store, rows: number): boolean {
    return this.walk.step(store, rows, (key, value) => {
      this.reader.reset(value);
      this.set(idInRowKey(key) as InodeId, decodeLeaseHolder(this.reader));
    });
  }

  /** Replaces this object's content with that of `other`, which must not be used afterwards. */
  become(other: OpenFileLeaseIndex): void {
    this.holders = other.holders;
    this.byNumber = other.byNumber;
    this.freeNumbers = other.freeNumbers;
    this.files = other.files;
    this.places = other.places;
  }

  /** The text about a holder in HDFS's messages (FSNamesystem.leaseExceptionString, Lease.toString). */
  describe(holder: string): string {
    const known = this.holders.get(holder);
    if (known === undefined) return `Holder ${holder} does not have any open files.`;
    return `[Lease.  Holder: ${holder}, pending creates: ${known.count}]`;
  }

  private addHolder(name: string): Holder {
    const holder = new Holder(name, this.freeNumbers.pop() ?? this.byNumber.length);
    this.holders.set(name, holder);
    this.byNumber[holder.number] = holder;
    return holder;
  }

  private holderAt(place: number): Holder {
    return this.byNumber[this.files.holder(place)] as Holder;
  }
}
