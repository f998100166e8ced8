import { MetadataVersion, Schema } from 'apache-arrow';
import { FileBlock, Footer } from 'apache-arrow/ipc/metadata/file';
import { Message } from 'apache-arrow/ipc/metadata/message';
import { encapsulateIpcMessage } from '../arrow/index.js';
import { invalidRequestRefusal } from '../errors.js';
import type { IncomingArrowMessage } from './incoming-messages.js';

const MAGIC = new TextEncoder().encode('ARROW1');
/** Before the footer is the marker of the end: a message without metadata. */
const END = encapsulateIpcMessage(new Uint8Array(0));

/** The pieces of an Arrow file with these messages. The record batches stay as they are. */
export async function* encodeArrowFile(
  messages: AsyncIterable<IncomingArrowMessage>,
): AsyncGenerator<Uint8Array, void> {
  const blocks: Record<'dictionary' | 'batch', FileBlock[]> = { dictionary: [], batch: [] };
  const dictionaries = new Set<number>();
  let schema: Schema | undefined;
  yield Uint8Array.from([...MAGIC, 0, 0]);
  let offset = MAGIC.length + 2;
  for await (const { kind, metadata, body, dictionary } of messages) {
    const start = encapsulateIpcMessage(metadata);
    if (kind === 'schema') schema = readSchema(metadata);
    else blocks[kind].push(new FileBlock(start.length, body.length, offset));
    if (dictionary !== undefined && !dictionary.isDelta) {
      if (dictionaries.has(dictionary.id)) {
        throw invalidRequestRefusal(
          'An Arrow file cannot have a new dictionary for a later record batch. Write a Parquet file',
        );
      }
      dictionaries.add(dictionary.id);
    }
    yield start;
    if (body.length > 0) yield body;
    offset += start.length + body.length;
  }
  const footer = Footer.encode(new Footer(schema!, MetadataVersion.V5, blocks.batch, blocks.dictionary));
  const length = new Uint8Array(4);
  new DataView(length.buffer).setInt32(0, footer.length, true);
  yield* [END, footer, length, MAGIC];
}

function readSchema(metadata: Uint8Array): Schema {
  try {
    const header = Message.decode(metadata).header();
    if (header instanceof Schema) return header;
  } catch (error) {
    throw invalidRequestRefusal(`The schema cannot be written to an Arrow file: ${(error as Error).message}`);
  }
  throw invalidRequestRefusal('The first message must be the schema');
}
