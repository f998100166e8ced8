import type { FakeDatanode } from '../../fake-datanodes/index.js';
import type { Call, Load, ReplyCheck, Work } from '../../load/index.js';
import {
  anyReply,
  complete,
  create,
  fileStatusReply,
  getFileInfo,
  listing,
  listingReply,
  locations,
  locationsReply,
  makeFilesWithBlocks,
  mkdirs,
  remove,
  rename,
  trueReply,
} from '../../operations/index.js';

/** The size of each prepared tree. A path is `/bench/<tree>/d<n>/f<i>`. */
export const FILES = 16_000;
export const PER_DIRECTORY = 100;
export const REPLICAS = 3;
export const USER = 'bench';

/** An operation that can be repeated any number of times. */
export interface Operation {
  /** The name in `--only`. */
  readonly name: string;
  /** The name in the tables, if it differs. */
  readonly title?: string;
  /** The name in Metadata.java, if it differs. */
  readonly hadoopName?: string;
  /** If set, Hadoop's client has one thread, which begins one operation in each period. */
  readonly periodMs?: number;
  /** The pipelined calls of one batch, which run in this order. `serial` is different for each batch. */
  readonly batch: (serial: number) => readonly Work[];
  /** The number of operations in a batch, if it is not FILES. */
  readonly perBatch?: number;
}

const directory = (tree: string, index: number): string => `/bench/${tree}/d${Math.floor(index / PER_DIRECTORY)}`;
const path = (tree: string, index: number): string => `${directory(tree, index)}/f${index}`;
const each = (make: (index: number) => Call, check: ReplyCheck): Work => ({ count: FILES, make, check });
const makeDirectories = (serial: number): Work[] => [each((at) => mkdirs(path('new', serial * FILES + at)), trueReply)];
const makeFiles = (pathOf: (index: number) => string): Work[] => [
  each((at) => create(pathOf(at)), fileStatusReply),
  each((at) => complete(pathOf(at)), trueReply),
];
const renameAll = (from: string, to: string): Work => each((at) => rename(path(from, at), path(to, at)), anyReply);
const temporary = (index: number): string => `${path('files', index)}.tmp`;

const READS: readonly Operation[] = [
  { name: 'getFileInfo', batch: () => [each((at) => getFileInfo(path('blocks', at)), fileStatusReply)] },
  {
    name: 'getListing',
    title: `getListing of ${PER_DIRECTORY}`,
    batch: () => [
      each((at) => listing(directory('blocks', (at * PER_DIRECTORY) % FILES)), listingReply(PER_DIRECTORY)),
    ],
  },
  { name: 'getBlockLocations', batch: () => [each((at) => locations(path('blocks', at)), locationsReply(REPLICAS))] },
];

export const CHANGES: readonly Operation[] = [
  { name: 'mkdirs', batch: makeDirectories },
  { name: 'create', title: 'create and close', batch: (serial) => makeFiles((at) => path('new', serial * FILES + at)) },
  { name: 'rename', batch: () => [renameAll('files', 'renamed'), renameAll('renamed', 'files')], perBatch: 2 * FILES },
  {
    name: 'delete',
    title: 'create, close and delete',
    batch: () => [...makeFiles(temporary), each((at) => remove(temporary(at)), trueReply)],
  },
  { name: 'light', title: 'mkdirs, one thread, 50/s', hadoopName: 'mkdirs', periodMs: 20, batch: makeDirectories },
];

export const OPERATIONS = [...READS, ...CHANGES];

/** Creates the trees that the operations expect. Without datanodes, only those for CHANGES. */
export async function prepareTrees(load: Load, datanodes: readonly FakeDatanode[]): Promise<void> {
  await load.run(each((at) => mkdirs(directory('renamed', at)), trueReply));
  for (const work of makeFiles((at) => path('files', at))) await load.run(work);
  if (datanodes.length > 0) await makeFilesWithBlocks(load, datanodes, FILES, (at) => path('blocks', at));
}
