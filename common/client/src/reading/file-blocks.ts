import { type Clock, pause } from '@rfs/base/env';
import { type ErasureCodingPolicy, ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import type { FileEncryptionInfoProto, LocatedBlockProto, LocatedBlocksProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';
import type { ClientSettings } from '../settings/index.js';
import { type DatanodeRpcIdentity, fetchVisibleLength, type LastBlockLength } from './visible-length.js';

/** What a caller knows of a file from an earlier call. It is checked when the file is opened, and needs an rfs namenode. */
export interface ExpectedFileVersion {
  /** Opening throws FileNotFoundException when the path leads to another inode than this one. */
  readonly fileId?: number | undefined;
  /** Opening throws InvalidPathHandleException if the file has a different content version. */
  readonly version?: string | undefined;
  /** Also accepts a file that has only been appended to since it had `version`. */
  readonly allowsAppends?: boolean;
  /**
   * The assumed length of an unfinished last block. Its datanodes are not queried, and reading fails where it really
   * ends.
   */
  readonly lastBlockBytes?: number;
  /** See `rfsIsRepair` in GetBlockLocationsRequestProto. */
  readonly isRepair?: boolean;
}

/** A block of a file, and the datanodes that store it. */
export interface FileBlock {
  /** The position of the first byte in the file. */
  readonly offset: number;
  readonly lengthBytes: number;
  readonly located: LocatedBlockProto;
  /** Undefined for a replicated block. */
  readonly policy: ErasureCodingPolicy | undefined;
}

/** A file as it was when it was opened. */
interface OpenedFile {
  readonly lengthBytes: number;
  /** The block with the last byte, as `blockKeyAt` names it; undefined for an empty file. */
  readonly lastBlock: string | undefined;
  readonly isClosed: boolean;
  readonly version: string | undefined;
  readonly truncateCount: number | undefined;
  readonly encryption: FileEncryptionInfoProto | undefined;
}

/**
 * The blocks of one version of a file and their locations, which are prefetched as the file is read. While a file is
 * being written, the datanodes report the visible length of its last block.
 */
export class FileBlocks {
  readonly path: string;
  private readonly namenodes: NamenodeCalls;
  private readonly settings: ClientSettings;
  private readonly clock: Clock;
  private readonly caller: DatanodeRpcIdentity;
  private readonly expected: ExpectedFileVersion;
  /** Sorted by offset; they do not overlap. */
  private blocks: FileBlock[] = [];
  private opened: OpenedFile | undefined;

  constructor(
    path: string,
    namenodes: NamenodeCalls,
    settings: ClientSettings,
    clock: Clock,
    caller: DatanodeRpcIdentity,
    expected: ExpectedFileVersion = {},
  ) {
    this.expected = expected;
    this.path = path;
    this.namenodes = namenodes;
    this.settings = settings;
    this.clock = clock;
    this.caller = caller;
  }

  /** How many bytes could be read when the file was opened. */
  get lengthBytes(): number {
    return this.opened?.lengthBytes ?? 0;
  }

  /** True when the file was not being written when it was opened. */
  get isClosed(): boolean {
    return this.opened?.isClosed ?? false;
  }

  /** Undefined for a file that is not encrypted. */
  get encryption(): FileEncryptionInfoProto | undefined {
    return this.opened?.encryption;
  }

  /** The content version when the file was opened. Undefined with Apache's namenode. */
  get version(): string | undefined {
    return this.opened?.version;
  }

  /** Requests the first blocks and the length. */
  async open(): Promise<void> {
    for (let retries = this.settings.lastBlockLengthRetries; ; retries--) {
      const length = await this.openAt(0);
      if (length.kind === 'known') return;
      if (retries <= 0) {
        throw refusalError(
          'IOException',
          `Cannot obtain block length of the last block of ${this.path}: ${length.reason}`,
        );
      }
      await pause(this.clock, this.settings.lastBlockLengthRetryMs);
    }
  }

  /** The block that contains the byte at `offset`; undefined at the end of the file. Throws like `refresh`. */
  async at(offset: number): Promise<FileBlock | undefined> {
    return this.find(offset) ?? (offset < this.lengthBytes ? this.refresh(offset) : undefined);
  }

  /**
   * Requests the locations of the block at `offset` again. Throws InvalidPathHandleException if the file has been
   * replaced or truncated since it was opened.
   */
  async refresh(offset: number): Promise<FileBlock | undefined> {
    const located = await this.locate(offset, this.settings.readPrefetchBytes);
    if (!(await this.hasOpenedContent(located)))
      throw refusalError('InvalidPathHandleException', `${this.path} was replaced or truncated while it was read`);
    this.blocks = this.blocks.filter((block) => offset < block.offset || offset >= block.offset + block.lengthBytes);
    await this.record(located);
    return this.find(offset);
  }

  /** Takes everything that identifies the content from one response. Returns the length of the file. */
  private async openAt(offset: number): Promise<LastBlockLength> {
    const { fileId, version, allowsAppends } = this.expected;
    const located = await this.locate(offset, this.settings.readPrefetchBytes, version, allowsAppends);
    if (fileId !== undefined && located.rfsFileId !== fileId) throw fileNotFound(this.path);
    this.blocks = [];
    const length = await this.record(located);
    if (length.kind === 'unknown') return length;
    const { lengthBytes } = length;
    const lastBlock = blockKeyAt(located, lengthBytes - 1);
    if (lengthBytes > 0 && lastBlock === undefined) {
      // The file ends with a block that has no readable bytes yet, and the block before it is beyond the requested range.
      return offset === 0 && lengthBytes > 1
        ? this.openAt(lengthBytes - 1)
        : { kind: 'unknown', reason: 'the namenode does not name it' };
    }
    this.opened = {
      lengthBytes,
      lastBlock,
      isClosed: !located.underConstruction,
      version: located.rfsVersion,
      truncateCount: located.rfsTruncateCount,
      encryption: located.fileEncryptionInfo,
    };
    return length;
  }

  /**
   * True if a response is about a file that begins with the bytes that were opened. Blocks are requested by path, and
   * Hadoop's client continues in whichever file has that path by then. A block belongs to one file, and a file loses
   * blocks only at its end, so it is enough that the last byte is still in the same block. Unlike the inode id, that
   * reveals a truncate too, and Apache's namenode returns it. A conversion replaces the blocks but keeps the version.
   * Only an rfs namenode reveals that the last block was truncated and has grown again.
   */
  private async hasOpenedContent(located: LocatedBlocksProto): Promise<boolean> {
    const { lengthBytes, lastBlock, version, truncateCount } = this.opened!;
    if (version !== undefined && located.rfsVersion === version) return true;
    if (located.rfsTruncateCount !== truncateCount) return false;
    const found = blockKeyAt(located, lengthBytes - 1);
    if (found !== undefined) return found === lastBlock;
    const atEnd = await this.locate(lengthBytes - 1, 1);
    return atEnd.rfsFileId === located.rfsFileId && blockKeyAt(atEnd, lengthBytes - 1) === lastBlock;
  }

  private find(offset: number): FileBlock | undefined {
    let low = 0;
    let high = this.blocks.length - 1;
    while (low <= high) {
      const middle = (low + high) >> 1;
      const block = this.blocks[middle]!;
      if (offset < block.offset) high = middle - 1;
      else if (offset >= block.offset + block.lengthBytes) low = middle + 1;
      else return block;
    }
    return undefined;
  }

  private async locate(
    offset: number,
    length: number,
    ifVersion?: string,
    allowsAppends = ifVersion === undefined,
  ): Promise<LocatedBlocksProto> {
    const { locations } = await this.namenodes.call('getBlockLocations', {
      src: this.path,
      offset,
      length,
      rfsIfVersion: ifVersion,
      rfsAllowsAppends: allowsAppends,
      rfsIsRepair: this.expected.isRepair,
    });
    if (locations === undefined) throw fileNotFound(this.path);
    return locations;
  }

  /** Stores the blocks of a response. Returns the length of the file, if that of its last block is known. */
  private async record(located: LocatedBlocksProto): Promise<LastBlockLength> {
    for (const block of located.blocks) {
      // The length of the last block is requested from its datanodes below.
      if (block.offset < located.fileLength) this.insert(toFileBlock(located, block, block.b.numBytes ?? 0));
    }
    const last = located.lastBlock;
    const growing = located.isLastBlockComplete ? undefined : last;
    let response: LastBlockLength = { kind: 'known', lengthBytes: 0 };
    // A block group can only be read when it is complete. Apache's namenode also announces an open one as growing.
    if (growing !== undefined && located.ecPolicy === undefined) {
      const { lastBlockBytes: lengthBytes } = this.expected;
      response =
        lengthBytes === undefined
          ? await fetchVisibleLength(growing, this.caller, this.settings, this.clock)
          : { kind: 'known', lengthBytes };
      if (response.kind === 'unknown') return response;
      this.insert(toFileBlock(located, growing, response.lengthBytes));
    }
    return {
      kind: 'known',
      lengthBytes: growing === undefined ? located.fileLength : growing.offset + response.lengthBytes,
    };
  }

  private insert(block: FileBlock): void {
    if (block.lengthBytes === 0) return;
    const others = this.blocks.filter(
      (other) => other.offset + other.lengthBytes <= block.offset || other.offset >= block.offset + block.lengthBytes,
    );
    others.push(block);
    this.blocks = others.sort((a, b) => a.offset - b.offset);
  }
}

function fileNotFound(path: string): Error {
  return refusalError('FileNotFoundException', `File does not exist: ${path}`);
}

/**
 * The id and the offset of the block with the byte at `position`, if the response has it. A concat moves a block to another
 * offset in another file. An unfinished block may have any length.
 */
function blockKeyAt(
  { blocks, lastBlock, isLastBlockComplete }: LocatedBlocksProto,
  position: number,
): string | undefined {
  const contains = ({ offset, b }: LocatedBlockProto) => position >= offset && position < offset + (b.numBytes ?? 0);
  const isInLast =
    lastBlock !== undefined && (isLastBlockComplete ? contains(lastBlock) : position >= lastBlock.offset);
  const block = isInLast ? lastBlock : blocks.find(contains);
  return block && `${block.b.blockId} ${block.offset}`;
}

function toFileBlock({ ecPolicy }: LocatedBlocksProto, located: LocatedBlockProto, lengthBytes: number): FileBlock {
  const b = { ...located.b, numBytes: lengthBytes };
  return {
    offset: located.offset,
    lengthBytes,
    located: { ...located, b },
    policy: ecPolicy && ecPolicyFromProto(ecPolicy),
  };
}
