import type { DfsInputStream } from '@rfs/client/dfs';

const MIN_WINDOW_BYTES = 64 * 1024;
const MAX_WINDOW_BYTES = 4 * 1024 * 1024;

/** A range of the file that is in memory or being fetched. */
interface Window {
  readonly from: number;
  readonly to: number;
  /** Undefined if the range could not be read. */
  readonly bytes: Promise<Uint8Array | undefined>;
}

/**
 * Serves small consecutive reads from a window that doubles while they go on. Other reads fetch only their own bytes. Unlike an open
 * stream, a window holds no connection, so a handle may be idle for any time.
 */
export class ReadAhead {
  private readonly input: Pick<DfsInputStream, 'read' | 'lengthBytes'>;
  private window: Window | undefined;
  /** The end position of the previous read. */
  private nextPosition = 0;

  constructor(input: Pick<DfsInputStream, 'read' | 'lengthBytes'>) {
    this.input = input;
  }

  /** Like DfsInputStream.read. */
  async read(position: number, into: Uint8Array, signal?: AbortSignal): Promise<number> {
    const end = Math.min(this.input.lengthBytes, position + into.length);
    if (end <= position) return 0;
    const window = this.windowFor(position, end);
    this.nextPosition = end;
    const bytes = await window?.bytes;
    if (window === undefined || bytes === undefined) return this.input.read(position, into, signal);
    signal?.throwIfAborted();
    into.set(bytes.subarray(position - window.from, end - window.from));
    return end - position;
  }

  /** Frees the window. */
  clear(): void {
    this.window = undefined;
  }

  private windowFor(from: number, end: number): Window | undefined {
    const { window: last, input } = this;
    if (last !== undefined && last.from <= from && end <= last.to) return last;
    this.window = undefined;
    if (from !== this.nextPosition || end - from > MAX_WINDOW_BYTES / 2) return undefined;
    const wantedBytes = Math.max(
      MIN_WINDOW_BYTES,
      2 * (end - from),
      last === undefined ? 0 : 2 * (last.to - last.from),
    );
    const to = Math.min(input.lengthBytes, from + Math.min(MAX_WINDOW_BYTES, wantedBytes));
    const memory = Buffer.allocUnsafe(to - from);
    // The error may lie beyond the requested bytes, so each read retries on its own and reports its own error.
    const bytes = input.read(from, memory).then(
      () => memory,
      () => undefined,
    );
    this.window = { from, to, bytes };
    return this.window;
  }
}
