import type { ReplicaLocations } from '@rfs/namenode/blocks';
import type { Decision } from '@rfs/namenode/namespace';
import type { StoreLocation } from '@rfs/namenode/store';
import type { ExportedState, ExportRequest } from './job.js';

/** What the thread of an export is started with. */
export interface ThreadStart {
  /** The directory of the present store, or else where the remote store is. */
  readonly location: StoreLocation;
  readonly request: ExportRequest;
}

/** What the thread is started with that makes one table from the parts of several nameservices. */
export interface MergeStart {
  readonly partCount: number;
  readonly request: Pick<ExportRequest, 'path' | 'table' | 'format' | 'columns'>;
  readonly state: ExportedState;
}

/** Messages to the thread. `more`: it may send one more chunk. `places` answers `asks`, and `bytes` answers `reads`: null is the end. */
export type ToThread =
  | { readonly more: true }
  | { readonly places: ReplicaLocations }
  | { readonly bytes: Uint8Array | null }
  | { readonly stop: true };

/**
 * Messages from the thread, in this order: `state` or `refused`, then chunks and questions about blocks or parts, then `rows`.
 * Under access policies, a `denial` precedes the refusal that it causes.
 */
export type FromThread =
  | { readonly state: ExportedState }
  | { readonly denial: Decision }
  | { readonly refused: { readonly code: string; readonly message: string } }
  | { readonly piece: Uint8Array }
  | { readonly asks: Float64Array }
  | { readonly reads: number }
  | { readonly rows: number };
