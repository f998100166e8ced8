/** One of the arrays of a BlockMap: those of a segment of blocks, or a shard of the index. */
export interface Piece {
  readonly kind: 'blocks' | 'index';
  /** Its number among the pieces of this kind. A later one with the same number replaces it. */
  readonly at: number;
  readonly memory: ArrayBufferLike;
}

/** The memory of a BlockMap. */
export interface MapMemory {
  allocate(kind: Piece['kind'], at: number, bytes: number): ArrayBufferLike;
  /** The block in a slot will change now, or its replicas. */
  changing(slot: number): void;
}

/**
 * Memory that only one thread uses. PERF: V8 does not count shared memory. Otherwise it would collect all garbage each time
 * the map has grown by 64 MB.
 */
export const OWN_MEMORY: MapMemory = {
  allocate: (_kind, _at, bytes) => new SharedArrayBuffer(bytes),
  changing: () => undefined,
};
