import type { RpcLimits } from '@rfs/protocol/rpc';
import type { Piece, PlaceAnswer, PlacesStart } from '../blocks/index.js';
import type { AuditSettings } from '../service/index.js';

/** The calls that a reading thread can answer. */
export const READS = ['getFileInfo', 'getListing', 'getBlockLocations', 'getContentSummary', 'getQuotaUsage'] as const;

/** The request of such a call. It has either `src` or `path`. */
export interface ReadRequest {
  readonly src?: string;
  readonly path?: string;
  readonly needLocation?: boolean;
}

/** The folder of the store, and how often its content was replaced before that. */
export interface StoreContent {
  readonly folder: string;
  readonly content: number;
}

/** What a reading thread gets at its start. */
export interface ThreadStart extends StoreContent {
  /** The memory of Unwritten and Standing. */
  readonly unwritten: SharedArrayBuffer;
  readonly standing: SharedArrayBuffer;
  readonly places: PlacesStart;
  readonly limits: Partial<RpcLimits>;
  /** The most entries of one page of a listing. */
  readonly listingLimit: number;
  /** Undefined when there is no audit log. */
  readonly audit: AuditSettings | undefined;
}

/** A user with the groups that the main thread has found. */
export interface KnownUser {
  readonly user: string;
  readonly groups: readonly string[];
  readonly superuser: boolean;
  /** The number of refreshes (Standing) that the main thread knew before it looked for the groups. */
  readonly refreshes: number;
}

/** What a thread must know about a datanode or a client, and some facts that hardly ever change. */
export interface PlaceFacts extends PlaceAnswer {
  readonly poolId: string;
  readonly wallMinusMonotonicMs: number;
  readonly accessTimePrecisionMs: number;
}

/** Messages to a reading thread. The bytes are events (see Post). */
export type ToReader =
  | Uint8Array
  | KnownUser
  | {
      /** The number of the connection in events. */
      readonly connection: number;
      readonly descriptor: number;
      readonly user: string;
      readonly realUser: string | undefined;
      /** The number of calls that the main thread has not answered yet. */
      readonly inFlight: number;
    }
  /** The content of the store was replaced. */
  | StoreContent
  /** The main thread has more blocks. */
  | Piece
  | PlaceFacts
  | { readonly end: true };

/** A call that stands for `count` calls. */
export interface NotedCall {
  readonly method: string;
  readonly user: string;
  readonly src: string | undefined;
  count: number;
}

/** What a thread has answered since its last report. */
export interface Report {
  /** For each call two numbers: its place in READS, or that minus the length of READS if it was refused; and its ms. */
  readonly took: readonly number[];
  readonly noted: readonly NotedCall[];
  /** The bytes of these calls and their answers. */
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

/** Messages from a reading thread. */
export type FromReader =
  | Uint8Array
  | Report
  /** The thread takes this connection now. From here on it closes the descriptor, also when it ends. */
  | { readonly adopted: number }
  /** The answer to `end`. */
  | { readonly mayEnd: true }
  | { readonly unknownUser: string }
  /** See PlaceAnswer.asked. */
  | { readonly unknownPlace: number | string }
  /** Files whose access times are due. */
  | { readonly read: readonly number[] };
