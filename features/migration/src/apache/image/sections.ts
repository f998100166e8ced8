import { createReadStream, createWriteStream, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { ByteReader, type Codec, MalformedBytes } from '@rfs/base/bytes';
import { StartRefused } from '@rfs/base/failure';
import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import { ImageSummary } from '../../generated/image.js';
import { IMAGE_FILE_VERSION, IMAGE_MAGIC, SECTION_NAMES, type SectionName } from './layout.js';
import { PagedFile } from './paged-file.js';

/** The layout of Hadoop 2.6. Its features are all that later ones build on. */
const OLDEST_LAYOUT = -60;
/** Protobuf's Java parser reads no longer message. */
const MAX_MESSAGE_BYTES = 64 << 20;
const MAX_VARINT_BYTES = 5;

/** The error for a corrupt image. `place` is the location of the corruption. */
function damagedImage(path: string, place: string, why: string): StartRefused {
  return new StartRefused(
    `${path} is damaged ${place}: ${why}. Nothing was deleted. Use the image of another name directory or ` +
      'namenode, or let Apache write a new one: hdfs dfsadmin -saveNamespace',
  );
}

/** The messages of a section. Each has its length before it. Reads throw StartRefused with the file and the offset. */
export class ImageSection {
  /** Where the next message begins. */
  offset: number;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly file: PagedFile;
  private readonly end: number;
  private readonly damagedAt: (offset: number, why: string) => StartRefused;

  constructor(file: PagedFile, start: number, end: number, damagedAt: (offset: number, why: string) => StartRefused) {
    this.file = file;
    this.offset = start;
    this.end = end;
    this.damagedAt = damagedAt;
  }

  get remaining(): number {
    return this.end - this.offset;
  }

  next<T>(codec: Pick<Codec<T>, 'decode'>): T {
    const { file, reader, offset } = this;
    try {
      file.show(reader, offset, Math.min(MAX_VARINT_BYTES, this.remaining));
      const before = reader.offset;
      const length = reader.varint32();
      const start = offset + reader.offset - before;
      if (length > MAX_MESSAGE_BYTES || start + length > this.end)
        throw new MalformedBytes(`a message of ${length} bytes does not fit`);
      file.show(reader, start, length);
      this.offset = start + length;
      return codec.decode(reader, reader.end);
    } catch (error) {
      throw error instanceof MalformedBytes ? this.damagedAt(offset, error.message) : error;
    }
  }

  /** The next `count` messages; without a count, all that are left. */
  *messages<T>(codec: Codec<T>, count?: number): Generator<T, void> {
    for (let done = 0; count === undefined ? this.remaining > 0 : done < count; done++) yield this.next(codec);
  }

  damaged(why: string, offset = this.offset): StartRefused {
    return this.damagedAt(offset, why);
  }
}

interface Extent {
  readonly file: PagedFile;
  readonly start: number;
  readonly end: number;
}

/** The sections of an image file. */
export class ImageSections {
  readonly path: string;
  readonly layoutVersion: number;
  /** The Java class that has compressed the image. */
  readonly codec: string | undefined;
  private readonly file: PagedFile;
  private readonly extents = new Map<string, Extent>();
  /** The offsets of the sub-sections, which divide sections for parallel loading (HDFS-14617). */
  private readonly divisions: number[] = [];

  /**
   * Throws StartRefused. A compressed image is decompressed into unlinked files in `scratch`, so not even a crash
   * leaves them behind.
   */
  static async open(path: string, scratch: string): Promise<ImageSections> {
    const file = new PagedFile(path);
    let sections: ImageSections | undefined;
    try {
      sections = new ImageSections(path, file);
      if (sections.codec !== undefined) await sections.decompress(sections.codec, scratch);
      return sections;
    } catch (error) {
      (sections ?? file).close();
      throw error;
    }
  }

  private constructor(path: string, file: PagedFile) {
    this.path = path;
    this.file = file;
    const { summary, start } = this.readSummary();
    this.layoutVersion = summary.layoutVersion | 0;
    this.codec = summary.codec || undefined;
    if (summary.ondiskVersion !== IMAGE_FILE_VERSION || this.layoutVersion < NEWEST_LAYOUT_VERSION)
      throw new StartRefused(`${path} has layout ${this.layoutVersion}, which is newer than that of Hadoop 3.5`);
    if (this.layoutVersion > OLDEST_LAYOUT) throw tooOld(path);
    for (const { name = '', offset = 0, length = 0 } of summary.sections) {
      if (name.endsWith('_SUB')) {
        this.divisions.push(offset);
        continue;
      }
      if (!SECTION_NAMES.includes(name as SectionName) || this.extents.has(name))
        throw this.damagedAt(start, `it lists an unexpected section ${JSON.stringify(name)}`);
      if (offset < IMAGE_MAGIC.length || offset + length > start)
        throw this.damagedAt(start, `the section ${name} lies outside the file`);
      this.extents.set(name, { file, start: offset, end: offset + length });
    }
  }

  /** The size of the file. */
  get sizeBytes(): number {
    return this.file.sizeBytes;
  }

  /** A new reader of a section. One that the image lacks is empty. */
  read(name: SectionName): ImageSection {
    const { file, start, end } = this.extents.get(name) ?? { file: this.file, start: 0, end: 0 };
    const place = (offset: number): string =>
      file === this.file ? `at byte ${offset}, in ${name}` : `at byte ${offset} of the decompressed section ${name}`;
    return new ImageSection(file, start, end, (offset, why) => damagedImage(this.path, place(offset), why));
  }

  close(): void {
    for (const { file } of this.extents.values()) if (file !== this.file) file.close();
    this.file.close();
  }

  private readSummary(): { summary: ImageSummary; start: number } {
    const { file } = this;
    const reader = new ByteReader(new Uint8Array(0));
    const end = file.sizeBytes - 4;
    if (end < IMAGE_MAGIC.length) throw this.damagedAt(file.sizeBytes, 'the file ends too early');
    file.show(reader, 0, IMAGE_MAGIC.length);
    const magic = Buffer.from(reader.bytes(IMAGE_MAGIC.length));
    // Before Hadoop 2.4, an image began with its layout version.
    if (magic.readInt32BE() < 0 && magic.readInt32BE() > OLDEST_LAYOUT) throw tooOld(this.path);
    if (magic.toString('latin1') !== IMAGE_MAGIC) throw this.damagedAt(0, `it does not begin with ${IMAGE_MAGIC}`);
    file.show(reader, end, 4);
    const start = end - reader.uint32();
    if (start < IMAGE_MAGIC.length)
      throw this.damagedAt(end, 'it does not end with its summary, so it may be truncated');
    const summary = new ImageSection(file, start, end, (offset, why) => this.damagedAt(offset, why)).next(ImageSummary);
    return { summary, start };
  }

  private async decompress(codec: string, scratch: string): Promise<void> {
    // The libraries of the codecs are loaded only for a compressed image.
    const decompress = (await import('@rfs/client/compression')).decompressorForClass(codec);
    if (decompress === undefined) {
      throw new StartRefused(
        `${this.path} is compressed with ${codec}, which is not a codec of Apache Hadoop. Set dfs.image.compression.codec ` +
          'to org.apache.hadoop.io.compress.DefaultCodec, and let Apache write a new image',
      );
    }
    const directory = mkdtempSync(join(scratch, 'rfs-image-'));
    try {
      for (const [name, { start, end }] of this.extents) {
        if (start === end) continue;
        const path = join(directory, name);
        // Since Hadoop 3.5, each sub-section is a compressed stream of its own.
        const starts = [start, ...this.divisions.filter((offset) => offset > start && offset < end)];
        for (const [at, from] of starts.entries()) {
          const compressed = createReadStream(this.path, { start: from, end: (starts[at + 1] ?? end) - 1 });
          await pipeline(decompress(compressed), createWriteStream(path, { flags: 'a' })).catch((error) => {
            throw error instanceof MalformedBytes ? this.damagedAt(from, `${name}: ${error.message}`) : error;
          });
        }
        const file = new PagedFile(path);
        this.extents.set(name, { file, start: 0, end: file.sizeBytes });
      }
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  private damagedAt(offset: number, why: string): StartRefused {
    return damagedImage(this.path, `at byte ${offset}`, why);
  }
}

function tooOld(path: string): StartRefused {
  return new StartRefused(`${path} was written by a Hadoop before 2.6. Upgrade the cluster to 2.7 or newer first`);
}
