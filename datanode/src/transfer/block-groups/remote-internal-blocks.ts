import type { Clock } from '@rfs/base/env';
import type { Network } from '@rfs/base/network';
import { blockChecksumRequest, requestChecksum } from '@rfs/client/checksums';
import { DatanodeDialer } from '@rfs/client/network';
import { BlockReader, DatanodeReadConnections, StripeReader, type StripeReaderOptions } from '@rfs/client/reading';
import type { ClientSettings } from '@rfs/client/settings';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type {
  BaseHeaderProto,
  BlockChecksumOptionsProto,
  DataEncryptionKeyProto,
  DatanodeIDProto,
  DatanodeInfoProto,
  ExtendedBlockProto,
  LocatedBlockProto,
  OpBlockChecksumResponseProto,
  TokenProto,
} from '@rfs/protocol/messages';
import { EMPTY_TOKEN } from '@rfs/protocol/tokens';

const READ_AHEAD_BYTES = 1024 * 1024;

/** Reads replicas and the internal blocks of block groups on any datanode, in the same way as a client. */
export class RemoteBlockReaders {
  private readonly settings: ClientSettings;
  private readonly clock: Clock;
  private readonly dialer: DatanodeDialer;
  private readonly connections: DatanodeReadConnections;

  /** @param encryptionKey returns undefined without dfs.encrypt.data.transfer */
  constructor(
    settings: ClientSettings,
    clock: Clock,
    network: Network,
    encryptionKey: () => DataEncryptionKeyProto | undefined,
  ) {
    this.settings = settings;
    this.clock = clock;
    this.dialer = new DatanodeDialer(settings, clock, async () => encryptionKey(), network);
    this.connections = new DatanodeReadConnections(this.dialer, settings, clock);
  }

  /**
   * The reader must be closed.
   * @param clientName empty unless a client waits. The sources then treat the reads as background work
   */
  reader(
    group: LocatedBlockProto,
    policy: ErasureCodingPolicy,
    onFailure: StripeReaderOptions['onFailure'],
    clientName = '',
  ): StripeReader {
    return new StripeReader(group, policy, {
      clientName,
      verify: true,
      readAheadBytes: READ_AHEAD_BYTES,
      span: undefined,
      connections: this.connections,
      clock: this.clock,
      slowMs: this.settings.slowInternalBlockMs,
      onFailure,
    });
  }

  /** Reads a range of a replica and verifies it. Throws ReplicaReadError. */
  async readRange(
    holder: DatanodeIDProto,
    { block: b, token: blockToken = EMPTY_TOKEN }: BaseHeaderProto,
    offset: number,
    lengthBytes: number,
    signal: AbortSignal,
  ): Promise<Uint8Array[]> {
    const block = { ...toLocatedBlockGroup(b, [], new Uint8Array(0), []), blockToken };
    const range = { block, offset, lengthBytes, clientName: '', verify: true, span: undefined };
    const reader = await BlockReader.open({ ...range, readAheadBytes: lengthBytes }, holder, this.connections, signal);
    return reader.nextBytes(lengthBytes).finally(() => reader.close());
  }

  /** The checksum of the first bytes of an internal block, or the reason why its datanode gives none. */
  checksum(
    internalBlock: LocatedBlockProto,
    lengthBytes: number,
    options: BlockChecksumOptionsProto,
  ): Promise<OpBlockChecksumResponseProto | string> {
    const request = blockChecksumRequest(internalBlock, lengthBytes, options);
    return requestChecksum(
      internalBlock.locs[0]!.id,
      internalBlock.blockToken,
      request,
      this.settings.slowInternalBlockMs,
      this.dialer,
    );
  }

  close(): void {
    this.connections.close();
  }
}

/** A group as the namenode would give it to a client. The three lists have the same order. */
export function toLocatedBlockGroup(
  b: ExtendedBlockProto,
  locs: DatanodeInfoProto[],
  blockIndices: Uint8Array,
  blockTokens: TokenProto[],
): LocatedBlockProto {
  const unused = { offset: 0, corrupt: false, blockToken: EMPTY_TOKEN, isCached: [], storageTypes: [], storageIDs: [] };
  return { ...unused, b, locs, blockIndices, blockTokens };
}
