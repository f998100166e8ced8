/** Up to this length, a loop copies faster than a call, and there is one view for each length. */
const SHORT_BYTES = 1024;

/** Copies byte strings into the same memory each time, so that nothing has to be allocated for short ones. */
export class ScratchBuffer {
  private memory = Buffer.alloc(SHORT_BYTES);
  private readonly views: Buffer[] = [];

  /** The bytes of `source` from `start` to `end`, valid until the next call. */
  copy(source: Uint8Array, start: number, end: number): Buffer {
    const length = end - start;
    if (length > SHORT_BYTES) return this.copyLong(source.subarray(start, end));
    const { memory } = this;
    for (let at = start; at < end; at++) memory[at - start] = source[at] as number;
    const view = this.views[length] ?? memory.subarray(0, length);
    this.views[length] = view;
    return view;
  }

  private copyLong(bytes: Uint8Array): Buffer {
    if (bytes.length > this.memory.length) {
      this.memory = Buffer.alloc(2 * bytes.length);
      this.views.length = 0;
    }
    this.memory.set(bytes);
    return this.memory.subarray(0, bytes.length);
  }
}
