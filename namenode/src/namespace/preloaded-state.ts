import type { Store, StoreReader } from '@rfs/base/store';
import { OpenFileLeaseIndex } from './leases/leases.js';
import { readNamespaceStateRow } from './reads/read-only-namespace.js';
import { RetryCache } from './retry-cache/retry-cache.js';
import type { ReleaseLogVersions } from './rows/versions.js';

/** The number of rows of the retry cache that are read in one step. Each row has the calls of 64 entries. */
const STEP_ROWS = 100;
const STEP_OPEN_FILES = 2000;

/**
 * The state of a new store that is slow to load: the retry cache and the leases. It is loaded incrementally before the
 * store is used.
 */
export class PreloadedNamespaceState {
  readonly retryCache: RetryCache;
  readonly leases = new OpenFileLeaseIndex();
  private readonly store: Store;
  private readonly appliedIndex: number;
  private retriesRead = false;

  /** `store` must not change until its content is used. */
  constructor(
    store: Store,
    { release, hashSeed = 0 }: { readonly release?: ReleaseLogVersions; readonly hashSeed?: number } = {},
  ) {
    this.retryCache = new RetryCache(hashSeed);
    this.store = store;
    this.appliedIndex = readLastAppliedPosition(store, release).index;
  }

  /** Loads one more batch of rows. Returns true when everything is loaded. */
  step(): boolean {
    if (!this.retriesRead) this.retriesRead = this.retryCache.loadSome(this.store, this.appliedIndex, STEP_ROWS);
    else return this.leases.loadSome(this.store, STEP_OPEN_FILES);
    return false;
  }
}

/** The last entry whose effects are in a store, without opening the whole store; 0 and 0 for an empty store. */
export function readLastAppliedPosition(
  store: StoreReader,
  release?: ReleaseLogVersions,
): { readonly index: number; readonly term: number } {
  const state = readNamespaceStateRow(store, release);
  return { index: state?.appliedIndex ?? 0, term: state?.appliedTerm ?? 0 };
}
