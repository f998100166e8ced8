import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type {
  BlockKeyProto,
  DataEncryptionKeyProto,
  ExportedBlockKeysProto,
  ExtendedBlockProto,
  TokenProto,
} from '@rfs/protocol/messages';
import type { Identity } from '@rfs/protocol/service';
import {
  BlockKeys,
  type BlockOperation,
  type BlockTokenFormat,
  EMPTY_TOKEN,
  findBlockTokenIncompatibility,
} from '@rfs/protocol/tokens';

/** The settings for block tokens. They must be the same on all namenodes. */
export interface BlockTokenSettings {
  /** Returns the same key on every namenode. */
  readonly deriveKey: (id: number) => Uint8Array;
  readonly keyIntervalMs: number;
  readonly lifetimeMs: number;
  readonly format: BlockTokenFormat;
  /** dfs.encrypt.data.transfer and its algorithm; undefined when it is off. */
  readonly encryption: { readonly algorithm: string | undefined } | undefined;
}

/** Makes the token for a block with this generation stamp. It allows the block's first `maxBytes` bytes. */
export type BlockTokenSource = (block: ExtendedBlockProto, maxBytes: number) => TokenProto;

/** For responses that contain block locations but grant no access to the blocks. */
export const NO_BLOCK_TOKENS: BlockTokenSource = () => EMPTY_TOKEN;

/** The message requires a key even when block tokens are off. */
const NO_KEYS: ExportedBlockKeysProto = {
  isBlockTokenEnabled: false,
  keyUpdateInterval: 0,
  tokenLifeTime: 0,
  currentKey: { keyId: 0, expiryDate: 0, keyBytes: new Uint8Array(0) },
  allKeys: [],
};

/** A datanode gets the keys this often in one interval, because a heartbeat response can be lost. */
const UPDATES_PER_INTERVAL = 4;

/**
 * Issues block tokens, and exports their keys. A key's id is the number of its interval since 1970, so keys roll on all
 * namenodes at the same time, without a log entry (docs/contributing/security.md#derived-keys).
 */
export class BlockTokenIssuer {
  private readonly settings: BlockTokenSettings | undefined;
  private readonly clock: Clock;
  private current: { readonly interval: number; exported: ExportedBlockKeysProto; keys: BlockKeys } | undefined;
  /** For each datanode, the update period in which it last received the keys. */
  private readonly updated = new WeakMap<object, number>();

  /** @param settings undefined when block tokens are off. */
  constructor(settings: BlockTokenSettings | undefined, clock: Clock) {
    this.settings = settings;
    this.clock = clock;
  }

  get encryptsDataTransfer(): boolean {
    return this.settings?.encryption !== undefined;
  }

  /** Tokens for a client. The caller must have checked that its user may request these operations. */
  source(
    { user, realUser, qop }: Pick<Identity, 'user' | 'realUser' | 'qop'>,
    operations: readonly BlockOperation[],
  ): BlockTokenSource {
    if (this.settings === undefined) return NO_BLOCK_TOKENS;
    const { keys } = this.roll(this.settings);
    return (block, maxBytes) =>
      keys.issue(user, block, { operations, generationStamp: block.generationStamp, maxBytes, realUser }, qop);
  }

  /** Refuses a datanode of a Hadoop version that would accept no token, so that its replicas do not count as readable. */
  checkDatanodeVersion(version: string): Failure | undefined {
    const reason = this.settings && findBlockTokenIncompatibility(this.settings.format, version);
    return reason === undefined ? undefined : failure('IOException', reason);
  }

  /** A key for the handshake with datanodes; undefined without dfs.encrypt.data.transfer. */
  newEncryptionKey(poolId: string): DataEncryptionKeyProto | undefined {
    const { settings } = this;
    return settings?.encryption && this.roll(settings).keys.newEncryptionKey(poolId, settings.encryption.algorithm);
  }

  /** The keys of all valid tokens, and the next key. Whoever has them can read and write every block. */
  exportKeys(): ExportedBlockKeysProto {
    return this.settings === undefined ? NO_KEYS : this.roll(this.settings).exported;
  }

  /** The keys, if it is time to send them to this datanode again. */
  updateFor(datanode: object): ExportedBlockKeysProto | undefined {
    if (this.settings === undefined) return undefined;
    const period = Math.floor((this.clock.nowMs() * UPDATES_PER_INTERVAL) / this.settings.keyIntervalMs);
    if (this.updated.get(datanode) === period) return undefined;
    this.updated.set(datanode, period);
    return this.exportKeys();
  }

  private roll({ deriveKey, keyIntervalMs, lifetimeMs, format }: BlockTokenSettings) {
    const interval = Math.floor(this.clock.nowMs() / keyIntervalMs);
    if (this.current?.interval === interval) return this.current;
    // A datanode that has missed an update signs with a key for one more interval.
    const keyOf = (id: number): BlockKeyProto => ({
      keyId: id % 2 ** 31,
      expiryDate: (id + 2) * keyIntervalMs + lifetimeMs,
      keyBytes: deriveKey(id),
    });
    const allKeys: BlockKeyProto[] = [];
    const oldest = Math.max(0, interval - 1 - Math.ceil(lifetimeMs / keyIntervalMs));
    for (let id = oldest; id <= interval + 1; id++) allKeys.push(keyOf(id));
    const exported = {
      isBlockTokenEnabled: true,
      keyUpdateInterval: keyIntervalMs,
      tokenLifeTime: lifetimeMs,
      currentKey: keyOf(interval),
      allKeys,
    };
    this.current = { interval, exported, keys: new BlockKeys(exported, format, this.clock) };
    return this.current;
  }
}
