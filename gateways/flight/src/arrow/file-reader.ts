import { type FileBlock, Footer } from 'apache-arrow/ipc/metadata/file';
import { StreamByteSource } from '../byte-source.js';
import { invalidRequestRefusal } from '../errors.js';
import type { ReadableDataFile } from '../tables/index.js';
import { encodeBatches } from './encode.js';
import { type ArrowMessage, readIpcMessages } from './messages.js';

/** An Arrow file begins with this text and two zeros, and ends with the length of its footer and this text. */
const MAGIC = 'ARROW1';
const START_BYTES = 8;
const END_BYTES = 4 + MAGIC.length;

/** A range of the record batches of a file. */
export interface RecordBatchRange {
  readonly from: number;
  readonly to: number;
}

/**
 * The messages of a stored Arrow file, or of a range of its record batches. Nothing is decoded. The first message is
 * the schema. Arrow's JavaScript library writes files that have the schema only in the footer.
 * @param reuse see `readIpcMessages`
 */
export async function* readArrowFile(
  file: ReadableDataFile,
  range?: RecordBatchRange,
  reuse = false,
): AsyncGenerator<ArrowMessage, void> {
  const footer = await readFooter(file);
  if (range === undefined) {
    let isFirst = true;
    let batchCount = 0;
    for await (const message of messagesFrom(file, START_BYTES, file.lengthBytes, reuse)) {
      if (isFirst && message.kind !== 'schema') yield* encodeBatches(footer.schema, []);
      if (message.kind === 'batch') batchCount++;
      isFirst = false;
      yield message;
    }
    if (isFirst) yield* encodeBatches(footer.schema, []);
    if (batchCount !== footer.numRecordBatches) {
      throw invalidRequestRefusal(
        `The file has ${batchCount} record batches, but its footer lists ${footer.numRecordBatches}`,
      );
    }
    return;
  }
  if (range.to > footer.numRecordBatches)
    throw invalidRequestRefusal('The file has fewer record batches than the ticket says');
  for await (const message of readArrowFile(file)) {
    yield message;
    break;
  }
  for (const { offset, metaDataLength, bodyLength } of footer.dictionaryBatches()) {
    yield* messagesFrom(file, offset, offset + metaDataLength + bodyLength);
  }
  const first = footer.getRecordBatch(range.from)!;
  const last = footer.getRecordBatch(range.to - 1)!;
  yield* messagesFrom(file, first.offset, last.offset + last.metaDataLength + last.bodyLength, reuse);
}

/** Reads the messages of an Arrow file sequentially. The file must have its schema at the start. */
export async function* readArrowSequentially(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<ArrowMessage, void> {
  const source = new StreamByteSource(bytes);
  try {
    await source.fill(new Uint8Array(START_BYTES));
    yield* readIpcMessages(source);
  } finally {
    await source.close();
  }
}

/** Where the record batches of a file begin. Batches that are not stored one after the other count as one. */
export async function recordBatchOffsets(file: ReadableDataFile): Promise<readonly number[]> {
  const blocks = [...(await readFooter(file)).recordBatches()];
  const isNext = (block: FileBlock, index: number): boolean => {
    const before = blocks[index - 1];
    return before === undefined || block.offset === before.offset + before.metaDataLength + before.bodyLength;
  };
  return blocks.every(isNext) ? blocks.map(({ offset }) => offset) : [];
}

async function readFooter(file: ReadableDataFile): Promise<Footer> {
  await checkStart(file);
  const end = new Uint8Array(END_BYTES);
  await file.read(file.lengthBytes - END_BYTES, end);
  const length = new DataView(end.buffer).getInt32(0, true);
  if (
    new TextDecoder('latin1').decode(end.subarray(4)) !== MAGIC ||
    length <= 0 ||
    length > file.lengthBytes - START_BYTES - END_BYTES
  ) {
    throw invalidRequestRefusal('The Arrow file has no footer');
  }
  const footer = new Uint8Array(length);
  await file.read(file.lengthBytes - END_BYTES - length, footer);
  try {
    return Footer.decode(footer);
  } catch (error) {
    throw invalidRequestRefusal(`The footer of the Arrow file is corrupt: ${(error as Error).message}`);
  }
}

async function checkStart(file: ReadableDataFile): Promise<void> {
  const start = new Uint8Array(MAGIC.length);
  await file.read(0, start);
  if (new TextDecoder('latin1').decode(start) !== MAGIC)
    throw invalidRequestRefusal('The file is not an Arrow file (version 2)');
}

async function* messagesFrom(
  file: ReadableDataFile,
  from: number,
  to: number,
  reuse = false,
): AsyncGenerator<ArrowMessage, void> {
  const source = new StreamByteSource(file.stream(from, to - from));
  try {
    yield* readIpcMessages(source, reuse);
  } finally {
    await source.close();
  }
}
