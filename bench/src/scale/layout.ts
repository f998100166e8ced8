// Where each file and each replica is. Everything is computed from the number of the file, so nothing is stored.
import { LAST_RESERVED_BLOCK_ID, LAST_RESERVED_GENERATION_STAMP } from '@rfs/base/ids';

export const FILES_PER_TABLE = 200;
export const TABLES_PER_DATABASE = 1000;
export const FILE_BYTES = 50_000_000;
export const REPLICAS = 3;
/** The erasure coding policy of striped files, RS-6-3-1024k. */
export const EC_POLICY_LAYOUT = { policyId: 1, dataUnits: 6, width: 9 };
export const DATANODE_COUNT = 2000;
export const RACK_SIZE = 40;

export function generatedEntryName(kind: 'db' | 'table' | 'part', number: number): string {
  return `${kind}-${String(number).padStart(9, '0')}`;
}

export function generatedFilePath(file: number): string {
  const table = Math.floor(file / FILES_PER_TABLE);
  return `/${generatedEntryName('db', Math.floor(table / TABLES_PER_DATABASE))}/${generatedEntryName('table', table)}/${generatedEntryName('part', file)}`;
}

export function blockIdOf(file: number): number {
  return LAST_RESERVED_BLOCK_ID + 1 + file;
}

export function generationStampOf(file: number): number {
  return LAST_RESERVED_GENERATION_STAMP + 1 + file;
}

export function rackOf(datanode: number): number {
  return Math.floor(datanode / RACK_SIZE);
}

/** Each datanode has its own address on the loopback interface, because a namenode finds its rack by that. */
export function datanodeLoopbackAddress(datanode: number): string {
  return `127.1.${rackOf(datanode)}.${1 + (datanode % RACK_SIZE)}`;
}

/**
 * Visits the files that have a replica on a datanode. As in HDFS, the second and the third replica share a rack, and the first is
 * in another. The files are placed in rounds of one for each datanode. In each round, three pseudo-random rotations give the first,
 * the second and the third replicas to the datanodes.
 */
export function visitFilesOnDatanode(datanode: number, files: number, visit: (file: number) => void): void {
  const rackStart = rackOf(datanode) * RACK_SIZE;
  for (let start = 0; start < files; start += DATANODE_COUNT) {
    const first = scrambled(start) % DATANODE_COUNT;
    const second = first + RACK_SIZE + (scrambled(start + 1) % (DATANODE_COUNT - 2 * RACK_SIZE));
    const neighbour = rackStart + ((datanode + 1 + (scrambled(start + 2) % (RACK_SIZE - 1))) % RACK_SIZE);
    for (let replica = 0; replica < REPLICAS; replica++) {
      const file =
        start + (((replica === 2 ? neighbour : datanode) + (replica === 0 ? first : second)) % DATANODE_COUNT);
      if (file < files) visit(file);
    }
  }
}

/** So many blocks have a replica in one rack, without those of the last round if it is incomplete. */
export function countBlocksPerRack(files: number): number {
  return Math.floor(files / DATANODE_COUNT) * 2 * RACK_SIZE;
}

/** A hash of 31 bits. */
function scrambled(number: number): number {
  const mixed = Math.imul(number ^ (number >>> 15), 0x85ebca6b);
  return Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35) >>> 1;
}

/** The image in a name directory of Apache. */
export const FSIMAGE_PATH = 'current/fsimage_0000000000000000001';
