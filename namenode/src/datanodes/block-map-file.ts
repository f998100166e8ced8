/**
 * The file in which a namenode saves its block map at a clean stop
 * (docs/contributing/formats/journal.md#saved-block-map).
 */
import { crc32c } from '@rfs/base/checksum';
import type { Disk, DiskFile } from '@rfs/base/env';
import { catchStoreCorruption } from '@rfs/base/store';
import type { BlockManager } from '../blocks/index.js';
import type { StateMachine } from '../namespace/index.js';

/** The name of the file in the first name directory. */
export const BLOCK_MAP_FILE = 'block-map';
const FORMAT = 'rfs-block-map-1';
/** A record is preceded by its length and its checksum. */
const FRAME_BYTES = 8;

/**
 * Identifies the state of the namespace to which a block map belongs. Undefined if the store is damaged, or the node
 * is not a member of a group.
 */
export function namespaceStateIdentity(
  machine: Pick<StateMachine, 'groupId' | 'appliedIndex' | 'appliedTerm' | 'damage'>,
  store: { readonly digest: number },
  incarnationId: number | undefined,
): string | undefined {
  const digest = catchStoreCorruption(() => store.digest);
  if (digest === undefined || machine.damage !== undefined || incarnationId === undefined) return undefined;
  return [FORMAT, machine.groupId, incarnationId, machine.appliedIndex, machine.appliedTerm, digest].join(' ');
}

/** The content of the file, in pieces. Each is valid until the next one is requested. */
export function* encodeBlockMap(blocks: BlockManager, binding: string): Generator<Uint8Array[]> {
  let crc = 0;
  const framed = (record: Uint8Array): Uint8Array[] => {
    const frame = Buffer.alloc(FRAME_BYTES);
    crc = crc32c(record, crc);
    frame.writeUInt32BE(record.length, 0);
    frame.writeUInt32BE(crc, 4);
    return [frame, record];
  };
  yield framed(Buffer.from(binding));
  for (const record of blocks.savedMap.encode(!blocks.safeMode.startup)) yield framed(record);
}

/**
 * Loads the file into a new block manager, before any entry is applied. Returns the reason if the file cannot be used;
 * the map is then empty, and is rebuilt from the store.
 */
export function loadBlockMap(
  disk: Disk,
  path: string,
  blocks: BlockManager,
  binding: string | undefined,
): string | undefined {
  let file: DiskFile | undefined;
  try {
    file = disk.open(path);
    const records = recordsOf(file);
    const saved = records.next().value?.toString();
    if (saved === undefined) return 'it is empty';
    if (binding === undefined || saved !== binding) return 'it belongs to another state of the namespace';
    blocks.savedMap.decode(records);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  } finally {
    file?.close();
  }
}

function* recordsOf(file: DiskFile): Generator<Buffer, undefined> {
  const size = file.size();
  let position = 0;
  const read = (length: number): Buffer => {
    const bytes = Buffer.allocUnsafe(position + length > size ? 0 : length);
    if (file.readSync(bytes, position) < length) throw new Error('it is incomplete');
    position += length;
    return bytes;
  };
  for (let crc = 0; position < size;) {
    const frame = read(FRAME_BYTES);
    const record = read(frame.readUInt32BE(0));
    crc = crc32c(record, crc);
    if (crc !== frame.readUInt32BE(4)) throw new Error('it is damaged');
    yield record;
  }
}
