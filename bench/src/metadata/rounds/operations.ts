import type { FakeDatanode } from '../../fake-datanodes/index.js';
import type { ReplyCheck, RpcCall, RpcLoadGenerator, RpcWorkload } from '../../load/index.js';
import {
  acceptAnyReply,
  completeFileCall,
  createFileCall,
  deleteCall,
  expectFileStatusReply,
  expectListingReply,
  expectLocationsReply,
  expectTrueReply,
  getBlockLocationsCall,
  getFileInfoCall,
  getListingCall,
  makeFilesWithBlocks,
  mkdirsCall,
  renameCall,
} from '../../operations/index.js';

/** The size of each prepared tree. A path is `/bench/<tree>/d<n>/f<i>`. */
export const FILES_PER_TREE = 16_000;
export const FILES_PER_DIRECTORY = 100;
export const REPLICAS = 3;
export const BENCH_USER = 'bench';

/** An operation that can be repeated any number of times. */
export interface RepeatableOperation {
  /** The name in `--only`. */
  readonly name: string;
  /** The name in the tables, if it differs. */
  readonly title?: string;
  /** The name in Metadata.java, if it differs. */
  readonly hadoopName?: string;
  /** If set, Hadoop's client has one thread, which begins one operation in each period. */
  readonly periodMs?: number;
  /** The pipelined calls of one batch, which run in this order. `serial` is different for each batch. */
  readonly batch: (serial: number) => readonly RpcWorkload[];
  /** The number of operations in a batch, if it is not FILES. */
  readonly perBatch?: number;
}

const directory = (tree: string, index: number): string => `/bench/${tree}/d${Math.floor(index / FILES_PER_DIRECTORY)}`;
const path = (tree: string, index: number): string => `${directory(tree, index)}/f${index}`;
const each = (make: (index: number) => RpcCall, check: ReplyCheck): RpcWorkload => ({
  count: FILES_PER_TREE,
  make,
  check,
});
const makeDirectories = (serial: number): RpcWorkload[] => [
  each((at) => mkdirsCall(path('new', serial * FILES_PER_TREE + at)), expectTrueReply),
];
const makeFiles = (pathOf: (index: number) => string): RpcWorkload[] => [
  each((at) => createFileCall(pathOf(at)), expectFileStatusReply),
  each((at) => completeFileCall(pathOf(at)), expectTrueReply),
];
const renameAll = (from: string, to: string): RpcWorkload =>
  each((at) => renameCall(path(from, at), path(to, at)), acceptAnyReply);
const temporary = (index: number): string => `${path('files', index)}.tmp`;

const READS: readonly RepeatableOperation[] = [
  { name: 'getFileInfo', batch: () => [each((at) => getFileInfoCall(path('blocks', at)), expectFileStatusReply)] },
  {
    name: 'getListing',
    title: `getListing of ${FILES_PER_DIRECTORY}`,
    batch: () => [
      each(
        (at) => getListingCall(directory('blocks', (at * FILES_PER_DIRECTORY) % FILES_PER_TREE)),
        expectListingReply(FILES_PER_DIRECTORY),
      ),
    ],
  },
  {
    name: 'getBlockLocations',
    batch: () => [each((at) => getBlockLocationsCall(path('blocks', at)), expectLocationsReply(REPLICAS))],
  },
];

export const WRITE_OPERATIONS: readonly RepeatableOperation[] = [
  { name: 'mkdirs', batch: makeDirectories },
  {
    name: 'create',
    title: 'create and close',
    batch: (serial) => makeFiles((at) => path('new', serial * FILES_PER_TREE + at)),
  },
  {
    name: 'rename',
    batch: () => [renameAll('files', 'renamed'), renameAll('renamed', 'files')],
    perBatch: 2 * FILES_PER_TREE,
  },
  {
    name: 'delete',
    title: 'create, close and delete',
    batch: () => [...makeFiles(temporary), each((at) => deleteCall(temporary(at)), expectTrueReply)],
  },
  { name: 'light', title: 'mkdirs, one thread, 50/s', hadoopName: 'mkdirs', periodMs: 20, batch: makeDirectories },
];

export const METADATA_OPERATIONS = [...READS, ...WRITE_OPERATIONS];

/** Creates the trees that the operations expect. Without datanodes, only those for CHANGES. */
export async function prepareTrees(load: RpcLoadGenerator, datanodes: readonly FakeDatanode[]): Promise<void> {
  await load.run(each((at) => mkdirsCall(directory('renamed', at)), expectTrueReply));
  for (const work of makeFiles((at) => path('files', at))) await load.run(work);
  if (datanodes.length > 0) await makeFilesWithBlocks(load, datanodes, FILES_PER_TREE, (at) => path('blocks', at));
}
