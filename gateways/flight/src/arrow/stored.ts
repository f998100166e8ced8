import { type FileBlock, Footer } from 'apache-arrow/ipc/metadata/file';
import { StreamSource } from '../bytes.js';
import { invalid } from '../errors.js';
import type { StoredFile } from '../tables/index.js';
import { encoded } from './encoded.js';
import { type ArrowMessage, readMessages } from './messages.js';

/** An Arrow file begins with this text and two zeros, and ends with the length of its footer and this text. */
const MAGIC = 'ARROW1';
const START_BYTES = 8;
const END_BYTES = 4 + MAGIC.length;

/** A range of the record batches of a file. */
export interface Batches {
  readonly from: number;
  readonly to: number;
}

/**
 * The messages of a stored Arrow file, or of a range of its record batches. Nothing is decoded. The first message is
 * the schema. Arrow's JavaScript library writes files that have the schema only in the footer.
 * @param reuse see `readMessages`
 */
export async function* readStored(
  file: StoredFile,
  range?: Batches,
  reuse = false,
): AsyncGenerator<ArrowMessage, void> {
  const footer = await readFooter(file);
  if (range === undefined) {
    let isFirst = true;
    let batchCount = 0;
    for await (const message of messagesFrom(file, START_BYTES, file.lengthBytes, reuse)) {
      if (isFirst && message.kind !== 'schema') yield* encoded(footer.schema, []);
      if (message.kind === 'batch') batchCount++;
      isFirst = false;
      yield message;
    }
    if (isFirst) yield* encoded(footer.schema, []);
    if (batchCount !== footer.numRecordBatches) {
      throw invalid(`The file has ${batchCount} record batches, but its footer lists ${footer.numRecordBatches}`);
    }
    return;
  }
  if (range.to > footer.numRecordBatches) throw invalid('The file has fewer record batches than the ticket says');
  for await (const message of readStored(file)) {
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
export async function* readStream(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<ArrowMessage, void> {
  const source = new StreamSource(bytes);
  try {
    await source.fill(new Uint8Array(START_BYTES));
    yield* readMessages(source);
  } finally {
    await source.close();
  }
}

/** Where the record batches of a file begin. Batches that are not stored one after the other count as one. */
export async function batchStarts(file: StoredFile): Promise<readonly number[]> {
  const blocks = [...(await readFooter(file)).recordBatches()];
  const isNext = (block: FileBlock, index: number): boolean => {
    const before = blocks[index - 1];
    return before === undefined || block.offset === before.offset + before.metaDataLength + before.bodyLength;
  };
  return blocks.every(isNext) ? blocks.map(({ offset }) => offset) : [];
}

async function readFooter(file: StoredFile): Promise<Footer> {
  await checkStart(file);
  const end = new Uint8Array(END_BYTES);
  await file.read(file.lengthBytes - END_BYTES, end);
  const length = new DataView(end.buffer).getInt32(0, true);
  if (
    new TextDecoder('latin1').decode(end.subarray(4)) !== MAGIC ||
    length <= 0 ||
    length > file.lengthBytes - START_BYTES - END_BYTES
  ) {
    throw invalid('The Arrow file has no footer');
  }
  const footer = new Uint8Array(length);
  await file.read(file.lengthBytes - END_BYTES - length, footer);
  try {
    return Footer.decode(footer);
  } catch (error) {
    throw invalid(`The footer of the Arrow file is corrupt: ${(error as Error).message}`);
  }
}

async function checkStart(file: StoredFile): Promise<void> {
  const start = new Uint8Array(MAGIC.length);
  await file.read(0, start);
  if (new TextDecoder('latin1').decode(start) !== MAGIC) throw invalid('The file is not an Arrow file (version 2)');
}

async function* messagesFrom(
  file: StoredFile,
  from: number,
  to: number,
  reuse = false,
): AsyncGenerator<ArrowMessage, void> {
  const source = new StreamSource(file.stream(from, to - from));
  try {
    yield* readMessages(source, reuse);
  } finally {
    await source.close();
  }
}
