import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { RemoteStore, type RemoteStoreOptions } from '@rfs/namenode/store';
import { assertInvariant } from '../world/invariant.js';
import type { SimRemoteStore } from '../world/remote-store.js';
import type { HashedMemoryStore } from './hashed-store.js';

/** A replica's remote store, beside a copy of all its rows. Every read is compared with the copy. */
export class RemoteStoreWithShadowCopy extends RemoteStore {
  readonly mirror: HashedMemoryStore;
  private readonly remote: SimRemoteStore;

  constructor(options: RemoteStoreOptions, remote: SimRemoteStore) {
    super(options);
    this.remote = remote;
    this.mirror = remote.imageAt(this.checkpoints.applied.index);
  }

  override get(key: Uint8Array): Uint8Array | undefined {
    const value = super.get(key);
    assertInvariant(
      hex(value) === hex(this.mirror.get(key)),
      'remote read',
      () => `row ${hex(key)} is not ${hex(value)}`,
    );
    return value;
  }

  override range(from: Uint8Array, to: Uint8Array, visit: Parameters<StoreReader['range']>[2], reverse = false): void {
    // The visitor may use the buffers of the bounds for other keys.
    const bounds = [Uint8Array.from(from), Uint8Array.from(to)] as const;
    const found: string[] = [];
    const expected: string[] = [];
    let shouldContinue = true;
    const record = (key: Uint8Array, value: Uint8Array): boolean => {
      found.push(`${hex(key)}=${hex(value)}`);
      shouldContinue = visit(key, value);
      return shouldContinue;
    };
    super.range(from, to, record, reverse);
    const limit = shouldContinue ? Number.POSITIVE_INFINITY : found.length;
    this.mirror.range(...bounds, (key, value) => expected.push(`${hex(key)}=${hex(value)}`) < limit, reverse);
    assertInvariant(found.join() === expected.join(), 'remote read', () => `a range has ${found}, not ${expected}`);
  }

  override write<T>(body: (writer: StoreWriter) => T): T {
    return this.mirror.write((copy) =>
      super.write((writer) =>
        body({
          ...writer,
          put: (key, value) => {
            writer.put(key, value);
            copy.put(key, value);
          },
          delete: (key) => {
            writer.delete(key);
            copy.delete(key);
          },
        }),
      ),
    );
  }

  override exchange(other: RemoteStore): void {
    super.exchange(other);
    this.mirror.exchange(this.remote.imageAt(this.checkpoints.applied.index));
  }
}

function hex(bytes: Uint8Array | undefined): string | undefined {
  return bytes && Buffer.from(bytes).toString('hex');
}
