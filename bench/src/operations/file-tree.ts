import type { FakeDatanode } from '../fake-datanodes/index.js';
import type { ReplyCheck, RpcCall, RpcLoadGenerator, RpcWorkload } from '../load/index.js';
import {
  completeFileCall,
  createFileCall,
  deleteCall,
  getBlockLocationsCall,
  getFileInfoCall,
  getListingCall,
  mkdirsCall,
  renameCall,
} from './calls.js';
import { makeFilesWithBlocks } from './files-with-blocks.js';
import {
  acceptAnyReply,
  expectFileStatusReply,
  expectListingReply,
  expectLocationsReply,
  expectTrueReply,
} from './reply-checks.js';

const PER_DIRECTORY = 100;

/** One operation: calls that warm the server up, and calls that are measured. */
export interface MeasuredOperation {
  readonly warmUp: RpcWorkload;
  readonly measured: RpcWorkload;
}

/**
 * The directories and files of the benchmark: `/bench/<kind>/d<n>/f<i>`. A path has four components, and each directory has a
 * hundred files. Files with numbers below `warm` are for warming up; those from `warm` up to `warm + count` are
 * measured.
 */
export class FileTree {
  readonly warm: number;
  readonly count: number;
  private readonly replicas: number;

  constructor(count: number, replicas: number) {
    this.count = count;
    this.replicas = replicas;
    this.warm = Math.ceil(count / 3 / PER_DIRECTORY) * PER_DIRECTORY;
  }

  get total(): number {
    return this.warm + this.count;
  }

  /** Makes the directories that the operations below expect. */
  async prepare(load: RpcLoadGenerator): Promise<void> {
    for (const kind of ['files', 'renamed', 'blocks', 'made', 'mixed']) {
      const directories = Math.ceil(this.total / PER_DIRECTORY);
      await load.run({
        count: directories,
        make: (index) => mkdirsCall(`/bench/${kind}/d${index}`),
        check: expectTrueReply,
      });
    }
  }

  /**
   * The operations, in an order in which each finds the files that it needs. 95 % of the mix are reads, with the shares
   * that were counted in a large cluster at Spotify (HopsFS, FAST '17, table 1).
   */
  operations(): ReadonlyMap<string, MeasuredOperation> {
    const path = (kind: string) => (index: number) => `/bench/${kind}/d${Math.floor(index / PER_DIRECTORY)}/f${index}`;
    const file = path('files');
    const renamed = path('renamed');
    const block = path('blocks');
    const mixed = path('mixed');
    const directory = (index: number): string => `/bench/files/d${index % Math.floor(this.total / PER_DIRECTORY)}`;
    return new Map<string, MeasuredOperation>([
      ['mkdirs', this.each((index) => mkdirsCall(path('made')(index)), expectTrueReply)],
      ['create', this.each((index) => createFileCall(file(index)), expectFileStatusReply)],
      ['complete', this.each((index) => completeFileCall(file(index)), expectTrueReply)],
      ['getFileInfo', this.each((index) => getFileInfoCall(file(index)), expectFileStatusReply)],
      [
        'getListing of 100',
        this.share(2, (index) => getListingCall(directory(index)), expectListingReply(PER_DIRECTORY)),
      ],
      [
        'getBlockLocations',
        this.each(
          (index) => getBlockLocationsCall(block(index % this.blockFiles)),
          expectLocationsReply(this.replicas),
        ),
      ],
      [
        'mix',
        this.each((index) => {
          const read = block(index % this.blockFiles);
          // Spread over each hundred calls, so that the kinds are mixed at all times.
          const share = (index * 37) % 100;
          if (share < 69) return getBlockLocationsCall(read);
          if (share < 86) return getFileInfoCall(read);
          if (share < 95) return getListingCall(read.slice(0, read.lastIndexOf('/')));
          return share < 98 ? createFileCall(mixed(index)) : mkdirsCall(mixed(index));
        }, acceptAnyReply),
      ],
      ['rename', this.each((index) => renameCall(file(index), renamed(index)), acceptAnyReply)],
      ['delete', this.each((index) => deleteCall(renamed(index)), expectTrueReply)],
    ]);
  }

  get blockFiles(): number {
    return Math.ceil(this.total / 4 / PER_DIRECTORY) * PER_DIRECTORY;
  }

  /** Gives a quarter of the files one block each. The datanodes report its replicas. */
  async makeBlocks(load: RpcLoadGenerator, datanodes: readonly FakeDatanode[]): Promise<void> {
    const path = (index: number): string => `/bench/blocks/d${Math.floor(index / PER_DIRECTORY)}/f${index}`;
    await makeFilesWithBlocks(load, datanodes, this.blockFiles, path);
  }

  private each(make: (index: number) => RpcCall, check: ReplyCheck): MeasuredOperation {
    return this.share(1, make, check);
  }

  /** A fraction (1 / `part`) of the usual number of calls, for operations that take that much longer. */
  private share(part: number, make: (index: number) => RpcCall, check: ReplyCheck): MeasuredOperation {
    return {
      warmUp: { count: Math.ceil(this.warm / part), make, check },
      measured: { count: Math.ceil(this.count / part), make: (index) => make(this.warm + index), check },
    };
  }
}
