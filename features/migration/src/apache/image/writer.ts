import { ByteWriter, type Codec } from '@rfs/base/bytes';
import { type ImageSection, ImageString, ImageSummary, StringsHeader } from '../../generated/image.js';
import { IMAGE_FILE_VERSION, IMAGE_MAGIC, type SectionName } from './layout.js';
import { StringTablePacker } from './packing.js';

/** The sink gets pieces of about this size. */
const PIECE_BYTES = 1 << 20;

/** Writes an uncompressed image from its first byte to its last, one section after the other. */
export class ImageWriter {
  /** Packs the names in this image's messages. */
  readonly packer: StringTablePacker;
  readonly layout: number;
  private readonly sink: (bytes: Uint8Array) => void;
  private readonly bytes = new ByteWriter(2 * PIECE_BYTES);
  private readonly sections: ImageSection[] = [];
  private flushedBytes = 0;

  /**
   * @param layout the layout version. The caller adds only what it supports.
   * @param sink must consume the bytes before it returns
   */
  constructor(layout: number, sink: (bytes: Uint8Array) => void) {
    this.layout = layout;
    this.packer = new StringTablePacker(layout);
    this.sink = sink;
    this.bytes.utf8(IMAGE_MAGIC);
  }

  /** The messages that `fill` adds are the section. */
  section(name: SectionName, fill: () => void): void {
    const offset = this.position;
    fill();
    this.sections.push({ name, offset, length: this.position - offset });
  }

  add<T>(codec: Codec<T>, message: T): void {
    const at = this.bytes.beginDelimited();
    codec.encode(this.bytes, message);
    this.bytes.endDelimited(at);
    if (this.bytes.offset >= PIECE_BYTES) this.flush();
  }

  /** Adds the string table and the summary. Returns the size of the image in bytes. */
  finish(): number {
    const { header, entries } = this.packer.table();
    this.section('STRING_TABLE', () => {
      this.add(StringsHeader, header);
      for (const entry of entries) this.add(ImageString, entry);
    });
    const start = this.position;
    const { sections } = this;
    this.add(ImageSummary, { ondiskVersion: IMAGE_FILE_VERSION, layoutVersion: this.layout >>> 0, sections });
    this.bytes.uint32(this.position - start);
    this.flush();
    return this.flushedBytes;
  }

  private get position(): number {
    return this.flushedBytes + this.bytes.offset;
  }

  private flush(): void {
    this.sink(this.bytes.written());
    this.flushedBytes += this.bytes.offset;
    this.bytes.reset();
  }
}
