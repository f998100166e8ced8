import type { ReplicaLocations } from '../../blocks/index.js';
import type { EngineSettings } from '../../store/index.js';
import type { ExportedState, ExportRequest } from './job.js';

/** What the thread of an export is started with. */
export interface ThreadStart {
  /** The directory of the present store, or else where the remote store is. */
  readonly location: string | EngineSettings;
  readonly request: ExportRequest;
}

/** Messages to the thread. `more`: it may send one more chunk. `places` answers `asks`. */
export type ToThread = { readonly more: true } | { readonly places: ReplicaLocations } | { readonly stop: true };

/** Messages from the thread, in this order: `state` or `refused`, then chunks and questions about blocks, then `rows`. */
export type FromThread =
  | { readonly state: ExportedState }
  | { readonly refused: { readonly code: string; readonly message: string } }
  | { readonly piece: Uint8Array }
  | { readonly asks: Float64Array }
  | { readonly rows: number };
