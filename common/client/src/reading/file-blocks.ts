import { type Clock, pause } from '@rfs/base/env';
import { type ErasureCodingPolicy, ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import type { FileEncryptionInfoProto, LocatedBlockProto, LocatedBlocksProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';
import type { ClientSettings } from '../settings/index.js';
import { type DatanodeRpcIdentity, fetchVisibleLength, type LastBlockLength } from './visible-length.js';

const NO_IV = new Uint8Array(0);

/** What a reader knows of its file. It is checked whenever blocks are located. */
export interface ExpectedFileVersion {
  /** Opening and reading throw FileNotFoundException when the path leads to another inode than this one. */
  readonly fileId?: number | undefined;
  /**
   * Like `fileId`, using the inode of the first response. Apache's namenode does not return it, so nothing is checked
   * there.
   */
  readonly sameFile?: boolean;
  /** Opening and reading throw InvalidPathHandleException if the file has a different content version. */
  readonly version?: string | undefined;
  /**
   * Allows appends, but no replacement or truncation of the content, since the file had `version` and since it was
   * opened. Apache's namenode does not check this.
   */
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
  /** The inode that the block belongs to. Apache's namenode does not return it. */
  readonly fileId: number | undefined;
}

/**
 * The blocks of a file and their locations, which are prefetched as the file is read. While a file is being written,
 * the datanodes report the visible length of its last block.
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
  private length = 0;
  private closed = false;
  /** The values from the first response. */
  private first: Pick<LocatedBlocksProto, 'fileEncryptionInfo' | 'rfsFileId' | 'rfsVersion'> | undefined;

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

  /** How many bytes can be read, as far as is known now. */
  get lengthBytes(): number {
    return this.length;
  }

  /** True when the file was not being written at the time of the last request. */
  get isClosed(): boolean {
    return this.closed;
  }

  /** Undefined for a file that is not encrypted. */
  get encryption(): FileEncryptionInfoProto | undefined {
    return this.first?.fileEncryptionInfo;
  }

  /** The content version at the first request. Undefined without `allowsAppends`, and with Apache's namenode. */
  get version(): string | undefined {
    return this.first?.rfsVersion;
  }

  /** Requests the first blocks and the length. */
  async open(): Promise<void> {
    for (let retries = this.settings.lastBlockLengthRetries; ; retries--) {
      const last = await this.record(await this.locate(0));
      if (last.kind === 'known') return;
      if (retries <= 0) {
        throw refusalError(
          'IOException',
          `Cannot obtain block length of the last block of ${this.path}: ${last.reason}`,
        );
      }
      await pause(this.clock, this.settings.lastBlockLengthRetryMs);
    }
  }

  /** The block that contains the byte at `offset`; undefined at the end of the file. */
  async at(offset: number): Promise<FileBlock | undefined> {
    const known = this.find(offset);
    if (known !== undefined || offset >= this.length) return known;
    await this.record(await this.locate(offset));
    return this.find(offset);
  }

  /** Forgets the locations of the block at `offset` and requests them again. */
  async refresh(offset: number): Promise<FileBlock | undefined> {
    this.blocks = this.blocks.filter((block) => offset < block.offset || offset >= block.offset + block.lengthBytes);
    await this.record(await this.locate(offset));
    return this.find(offset);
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

  private async locate(offset: number): Promise<LocatedBlocksProto> {
    const { sameFile, fileId = sameFile ? this.first?.rfsFileId : undefined, version } = this.expected;
    const { locations } = await this.namenodes.call('getBlockLocations', {
      src: this.path,
      offset,
      length: this.settings.readPrefetchBytes,
      rfsIfVersion: this.version ?? version,
      rfsAllowsAppends: this.expected.allowsAppends,
      rfsIsRepair: this.expected.isRepair,
    });
    if (locations === undefined || (fileId !== undefined && locations.rfsFileId !== fileId)) {
      throw refusalError('FileNotFoundException', `File does not exist: ${this.path}`);
    }
    const { fileEncryptionInfo: encryption } = locations;
    // Each file has its own IV, which a re-encryption keeps. The key of the old file would turn the new one into garbage.
    if (this.first !== undefined && Buffer.compare(this.encryption?.iv ?? NO_IV, encryption?.iv ?? NO_IV) !== 0) {
      throw refusalError('IOException', `${this.path} was replaced by another file while it was read`);
    }
    this.first ??= { fileEncryptionInfo: encryption, rfsFileId: locations.rfsFileId, rfsVersion: locations.rfsVersion };
    return locations;
  }

  /**
   * Stores the blocks of a response. It does not change the length of the file while the length of the last block is
   * unknown.
   */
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
    this.length = growing === undefined ? located.fileLength : growing.offset + response.lengthBytes;
    this.closed = !located.underConstruction;
    return response;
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

function toFileBlock(
  { ecPolicy, rfsFileId }: LocatedBlocksProto,
  located: LocatedBlockProto,
  lengthBytes: number,
): FileBlock {
  const b = { ...located.b, numBytes: lengthBytes };
  return {
    offset: located.offset,
    lengthBytes,
    located: { ...located, b },
    policy: ecPolicy && ecPolicyFromProto(ecPolicy),
    fileId: rfsFileId,
  };
}
