import type { Clock, Timer } from '@rfs/base/env';
import type { DfsInputStream } from '@rfs/client/dfs';
import { SerialQueue } from '../fuse/index.js';

/** An idle stream is closed after this time, because it holds memory in the mount and on a datanode. */
const IDLE_MS = 2000;
const NO_BYTES = new Uint8Array(0);

interface Stream {
  readonly input: DfsInputStream;
  readonly pieces: AsyncGenerator<Uint8Array, void>;
  /** The part of the last piece that was not read yet. */
  rest: Uint8Array;
}

/**
 * The reads of one file handle. A read that begins where the last one ended opens a stream to the end of the file, which
 * the datanode fills ahead of the reader. Any other read fetches only its own bytes.
 */
export class ReadCursor {
  private readonly clock: Clock;
  private readonly serial = new SerialQueue();
  private stream: Stream | undefined;
  private lastEnd = -1;
  private idle: Timer | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Returns the filled part of `buffer`, which is all of it except at the end of the file. */
  async read(input: DfsInputStream, offset: number, buffer: Uint8Array): Promise<Uint8Array> {
    const into = buffer.subarray(0, Math.max(0, input.lengthBytes - offset));
    const isSequential = offset === this.lastEnd;
    this.lastEnd = offset + into.length;
    if (isSequential) return into.subarray(0, await this.serial.run(() => this.readOn(input, offset, into)));
    const reading = input.read(offset, into);
    // Even after an error, nothing may write to the buffer once this call has ended.
    const [filled] = await Promise.all([reading, this.close()]).finally(() => reading);
    return into.subarray(0, filled);
  }

  /** Ends the stream, after the reads that wait for it. */
  close(): Promise<void> {
    return this.serial.run(() => this.endStream());
  }

  private async readOn(input: DfsInputStream, offset: number, into: Uint8Array): Promise<number> {
    this.idle?.cancel();
    if (this.stream?.input !== input) await this.endStream();
    const stream = this.stream ?? { input, pieces: input.stream(offset), rest: NO_BYTES };
    // After an error, the next read must begin a new stream.
    this.stream = undefined;
    let filled = 0;
    while (filled < into.length) {
      if (stream.rest.length === 0) {
        const next = await stream.pieces.next();
        // The stream has ended, but the file has grown since the stream was opened.
        if (next.done) return filled + (await input.read(offset + filled, into.subarray(filled)));
        stream.rest = next.value;
      }
      const taken = stream.rest.subarray(0, into.length - filled);
      into.set(taken, filled);
      filled += taken.length;
      stream.rest = stream.rest.subarray(taken.length);
    }
    this.stream = stream;
    this.idle = this.clock.setTimer(IDLE_MS, () => void this.close());
    return filled;
  }

  private async endStream(): Promise<void> {
    this.idle?.cancel();
    await this.stream?.pieces.return();
    this.stream = undefined;
  }
}
