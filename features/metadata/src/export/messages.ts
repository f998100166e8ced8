import type { Failure } from '@rfs/base/failure';
import type { ReplicaLocations } from '@rfs/namenode/blocks';
import type { AccessDecision } from '@rfs/namenode/namespace';
import type { StoreLocation } from '@rfs/namenode/store';
import type { ExportedState, ExportRequest } from './job.js';

/** The arguments of the thread that merges the partial results of several nameservices. */
export interface MergeThreadArguments {
  readonly partCount: number;
  readonly request: Pick<ExportRequest, 'path' | 'table' | 'format' | 'columns'>;
  readonly state: ExportedState;
}

/** The methods of export-thread.ts. Each resolves to the number of rows. */
export interface ExportThreadCalls {
  /** @param stopped becomes 1 when the export is cancelled. It is shared memory, because the thread may be too busy for events */
  run(location: StoreLocation, request: ExportRequest, stopped: Int32Array): Promise<number | Failure>;
  merge(start: MergeThreadArguments): Promise<number>;
}

/** What the thread calls in the namenode. */
export interface ExportThreadParentCalls {
  begun(state: ExportedState): void;
  /** Reports a denial by the access policies, before the export is refused because of it. */
  denied(denial: AccessDecision): void;
  /** Resolves when the reader wants one more chunk, or has cancelled the export. */
  awaitCredit(): Promise<void>;
  chunk(bytes: Uint8Array): void;
  locate(blocks: Float64Array): Promise<ReplicaLocations>;
  /** The next bytes of a nameservice's partial result; undefined at its end. */
  readPart(part: number): Promise<Uint8Array | undefined>;
}
