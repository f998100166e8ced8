import type { Failure } from '@rfs/base/failure';
import type { StoreSnapshot } from '@rfs/base/store';
import { RowMiss, RowMissScope } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { BackedUpState, BackupPageProto } from '../../generated/backup.js';
import { openReadOnlyNamespace, type ReadOnlyNamespace } from '../../namespace/index.js';
import { storeUnavailableRefusal } from '../../runtime/index.js';
import {
  addToStoreDigest,
  bytesToLatin1,
  readRecordedStoreDigest,
  storeDigestMismatchError,
} from '../../store/index.js';
import { encodeBackupPage } from './rows.js';

/** The metadata that a nameservice's store records about its own state. */
export type StoredStateMetadata = Omit<BackedUpState, 'lastMemberId' | 'lineage'>;

/** Reads the store of this namenode for one backup, while the log continues to be applied. */
export interface BackupStateReader {
  /**
   * Pins the currently applied state, from which all later pages are read. Repeated calls are faster than the first.
   */
  pin(done: (state: StoredStateMetadata | Failure) => void): void;
  /** @param from the `next` key of the previous page; undefined for the first page */
  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void;
  close(): void;
}

const NO_STATE = failure(
  'RetriableException',
  'This namenode has no file system yet, or has just installed a snapshot',
);

/** A BackupStateReader that runs in the caller's thread. */
export class InThreadBackupReader implements BackupStateReader {
  private readonly open: () => StoreSnapshot | undefined;
  private readonly pageBytes: number;
  /** Called before a page is refused because a row is damaged or unavailable. */
  onMiss: (miss: RowMiss) => void = () => undefined;
  private snapshot: StoreSnapshot | undefined;
  /** The digest of the rows before each page, by the page's first key. A page may be requested again. */
  private readonly digests = new Map<string, number>();

  /** @param open returns undefined if the store is no longer available */
  constructor(open: () => StoreSnapshot | undefined, pageBytes: number) {
    this.open = open;
    this.pageBytes = pageBytes;
  }

  pin(done: (state: StoredStateMetadata | Failure) => void): void {
    this.close();
    this.snapshot = this.open();
    const stored = this.snapshot && openReadOnlyNamespace(this.snapshot);
    done(stored === undefined ? NO_STATE : stateOf(stored));
  }

  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void {
    const { snapshot } = this;
    const page = snapshot === undefined ? NO_STATE : new RowMissScope().orMiss(() => this.read(snapshot, from));
    if (page instanceof RowMiss) this.onMiss(page);
    done(page instanceof RowMiss ? storeUnavailableRefusal(page) : page);
  }

  /** The last page is returned only if all pages add up to the store's digest. */
  private read(snapshot: StoreSnapshot, from: Uint8Array | undefined): BackupPageProto | Failure {
    const before = from === undefined ? 0 : this.digests.get(bytesToLatin1(from));
    if (before === undefined) return failure('IOException', 'No page of this backup begins with that key');
    const { rows, next, digest } = encodeBackupPage(snapshot, from, this.pageBytes);
    if (next !== undefined) this.digests.set(bytesToLatin1(next), addToStoreDigest(before, digest));
    else if (addToStoreDigest(before, digest) !== readRecordedStoreDigest(snapshot)) throw storeDigestMismatchError();
    return { rows, next };
  }

  close(): void {
    this.snapshot?.close();
    this.snapshot = undefined;
    this.digests.clear();
  }
}

function stateOf({ tree, state }: ReadOnlyNamespace): StoredStateMetadata {
  return {
    name: tree.federation?.participation.name,
    version: state.version,
    index: state.appliedIndex,
    term: state.appliedTerm,
    epoch: tree.federation?.epoch ?? 0,
    attributesVersion: tree.federation?.participation.attributesVersion ?? 0,
    fileCount: tree.root()?.fileCount ?? 0,
  };
}
