const CHUNK_BITS = 12;
const CHUNK = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK - 1;

/** The end of a chain. PERF: newly allocated memory already contains this value. */
export const END_OF_OVERFLOW_CHAIN = 0;

/** The replicas that do not fit inline: nodes with a cell and the next node. They are in chunks that are never moved. */
export class ReplicaOverflowNodes {
  private readonly cells: Int32Array[] = [];
  private readonly nexts: Int32Array[] = [];
  private free = END_OF_OVERFLOW_CHAIN;
  private high = END_OF_OVERFLOW_CHAIN + 1;

  allocate(cell: number, next: number): number {
    let node = this.free;
    if (node !== END_OF_OVERFLOW_CHAIN) {
      this.free = this.next(node);
    } else {
      node = this.high++;
      if (node >>> CHUNK_BITS === this.cells.length) {
        this.cells.push(new Int32Array(CHUNK));
        this.nexts.push(new Int32Array(CHUNK));
      }
    }
    this.setCell(node, cell);
    this.setNext(node, next);
    return node;
  }

  release(node: number): void {
    this.setNext(node, this.free);
    this.free = node;
  }

  next(node: number): number {
    return this.nexts[node >>> CHUNK_BITS]![node & CHUNK_MASK] as number;
  }

  cell(node: number): number {
    return this.cells[node >>> CHUNK_BITS]![node & CHUNK_MASK] as number;
  }

  setNext(node: number, next: number): void {
    this.nexts[node >>> CHUNK_BITS]![node & CHUNK_MASK] = next;
  }

  setCell(node: number, cell: number): void {
    this.cells[node >>> CHUNK_BITS]![node & CHUNK_MASK] = cell;
  }

  byteLength(): number {
    return this.cells.length * CHUNK * 8;
  }
}
