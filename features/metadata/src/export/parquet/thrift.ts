import { ByteWriter } from '@rfs/base/bytes';

/** The types of fields and list elements in Thrift's compact protocol. */
export const ThriftType = { TRUE: 1, FALSE: 2, INT32: 5, INT64: 6, BINARY: 8, LIST: 9, STRUCT: 12 } as const;

/** Writes structures in Thrift's compact protocol, which Parquet uses for everything except the values. */
export class ThriftWriter {
  readonly out = new ByteWriter(4096);
  /** The last field id of each enclosing structure. */
  private readonly outer: number[] = [];
  private last = 0;

  /** Starts a structure: the value of a field, or an element of a list with `id` 0. */
  begin(id = 0): void {
    if (id > 0) this.field(id, ThriftType.STRUCT);
    this.outer.push(this.last);
    this.last = 0;
  }

  end(): void {
    this.out.uint8(0);
    this.last = this.outer.pop() as number;
  }

  int32(id: number, value: number): void {
    this.field(id, ThriftType.INT32);
    this.out.zigzag32(value);
  }

  int64(id: number, value: number): void {
    this.field(id, ThriftType.INT64);
    this.out.zigzag64(value);
  }

  flag(id: number, value: boolean): void {
    this.field(id, value ? ThriftType.TRUE : ThriftType.FALSE);
  }

  text(id: number, value: string): void {
    this.field(id, ThriftType.BINARY);
    this.out.string(value);
  }

  bytes(id: number, value: Uint8Array): void {
    this.field(id, ThriftType.BINARY);
    this.out.delimited(value);
  }

  /** Starts a list. Its elements must follow. */
  list(id: number, type: number, length: number): void {
    this.field(id, ThriftType.LIST);
    if (length < 15) this.out.uint8((length << 4) | type);
    else {
      this.out.uint8(0xf0 | type);
      this.out.varint32(length);
    }
  }

  private field(id: number, type: number): void {
    const step = id - this.last;
    if (step > 0 && step < 16) this.out.uint8((step << 4) | type);
    else {
      this.out.uint8(type);
      this.out.zigzag32(id);
    }
    this.last = id;
  }
}
