import type { Random } from '@rfs/base/env';
import { FLIGHT_STAGING_PREFIX } from '@rfs/protocol/attributes';
import { invalid } from '../errors.js';
import type { FlightData } from '../generated/flight.js';
import { readDescriptor } from '../requests/index.js';
import { formatOfName, type UserFiles } from '../tables/index.js';
import { arrowFile } from './arrow-file.js';
import { readIncoming } from './incoming.js';
import { parquetFile } from './parquet-file.js';

/**
 * Writes the messages of a client to the Parquet or Arrow file that the first one names. The file appears when it is
 * complete, and then replaces an existing one. Until then it has a hidden name, which is removed after an error.
 */
export async function writeFile(files: UserFiles, random: Random, messages: AsyncIterable<FlightData>): Promise<void> {
  const iterator = messages[Symbol.asyncIterator]();
  const first = await iterator.next();
  if (first.done) throw invalid('There is no data');
  const { flight_descriptor: descriptor } = first.value;
  if (descriptor === undefined) throw invalid('The first message must have a descriptor');
  const { path } = readDescriptor(descriptor);
  const format = formatOfName(path);
  if (format === undefined) throw invalid(`${path} must end in .parquet or .arrow`);
  if ((await files.getFileInfo(path))?.kind === 'directory') throw invalid(`${path} is a directory`);
  const incoming = readIncoming(first.value, { [Symbol.asyncIterator]: () => iterator });
  const hidden = `${path.slice(0, path.lastIndexOf('/'))}/${FLIGHT_STAGING_PREFIX}${Buffer.from(random.bytes(8)).toString('hex')}`;
  const out = await files.create(hidden, { syncBlocks: true });
  try {
    for await (const piece of format === 'arrow' ? arrowFile(incoming) : parquetFile(incoming)) await out.write(piece);
    await out.publish({ target: path, mode: 'REPLACE_FILE' });
  } catch (error) {
    out.abort();
    await files.delete(hidden, false);
    throw error;
  }
}
