import type { ExtendedBlockProto, LocatedBlockProto } from '@rfs/protocol/messages';
import type { StreamerOptions } from './options.js';

export interface BlockWriterOptions extends StreamerOptions {
  readonly writePacketBytes: number;
  /** When appending to a file: its last block, if that one is to be filled first. */
  readonly appendTo: LocatedBlockProto | undefined;
  /** When appending to a file: its last block, if a new block is to follow it. */
  readonly previous: ExtendedBlockProto | undefined;
}

export interface SyncOptions {
  /** Reports the new length to the namenode, so that all clients see it. */
  readonly updateLength?: boolean;
  /** The next data begins a new block. */
  readonly endBlock?: boolean;
  /** Cancels the call to the namenode. */
  readonly signal?: AbortSignal | undefined;
}

/** Turns the bytes of a file into blocks on datanodes. */
export interface BlockWriter {
  /** The caller may reuse the memory of `bytes` when the promise resolves. */
  write(bytes: Uint8Array): Promise<void>;
  /** @param sync true when the data must be on the disks, and not only in the memory of the datanodes */
  flush(sync: boolean, options: SyncOptions): Promise<void>;
  /** Writes what is left. Returns the last block of the file, if it has one. */
  finish(): Promise<ExtendedBlockProto | undefined>;
  /** Throws if writing has failed. */
  check(): void;
  /** Stops writing with this error. Every later call throws it. */
  fail(error: Error): void;
  /** Closes the connections. */
  close(): void;
}
