import type { Clock, Timer } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { catchStoreCorruption, RowMiss } from '@rfs/base/store';
import type { EdekCache } from '../clients/index.js';
import {
  CommandKind,
  type CommandMessage,
  type Edek,
  findReencryptingZone,
  nextReencryptionBatch,
  pathOf,
  type ReencryptionBatch,
  type StateMachine,
  zoneRootedAt,
} from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

export interface ReencrypterDeps {
  readonly machine: StateMachine;
  readonly proposer: Proposer;
  readonly edeks: EdekCache;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
}

/** After a slice was refused, or the KMS did not respond, the next attempt waits this long. */
const RETRY_MS = 1000;
/** The empty slice, for a zone that was deleted. */
const NO_SLICE: ReencryptionBatch = { files: [], upTo: undefined };

/**
 * Re-encrypts the EDEKs of zones with the newest versions of their keys, one zone and one slice after another
 * (ReencryptionHandler). Only the leader does it. The progress is in the namespace, so the next leader continues it.
 * No data is read or written.
 */
export class Reencrypter {
  private readonly deps: ReencrypterDeps;
  private readonly sliceEntries: number;
  private isBusy = false;
  private isClosed = false;
  private timer: Timer | null = null;

  constructor(deps: ReencrypterDeps, sliceEntries: number) {
    this.deps = deps;
    this.sliceEntries = sliceEntries;
  }

  /**
   * Starts the next slice if needed: a re-encryption may have been requested, or this node may have become the leader.
   */
  wake(): void {
    if (this.isBusy || this.isClosed || !this.deps.proposer.leading) return;
    if (catchStoreCorruption(() => findReencryptingZone(this.deps.machine.tree)) !== undefined) this.continueIn(0);
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  /** Slices start from a timer, so that other calls can run in between. */
  private continueIn(delayMs: number): void {
    this.isBusy = true;
    if (this.isClosed) return;
    this.timer = this.deps.clock.setTimer(delayMs, () => {
      if (this.deps.machine.misses.orMiss(() => this.runSlice()) instanceof RowMiss) this.continueIn(RETRY_MS);
    });
  }

  private runSlice(): void {
    const { machine, proposer, edeks, logger } = this.deps;
    const { tree } = machine;
    const zoneId = proposer.leading ? findReencryptingZone(tree) : undefined;
    this.isBusy = zoneId !== undefined;
    if (zoneId === undefined) return;
    const zone = zoneRootedAt(tree, tree.byId(zoneId));
    const { ezKeyVersionName = '', lastFile: after = '' } = zone?.info.reencryptionProto ?? {};
    const empty = { zoneId, ezKeyVersionName, after, files: [], failures: 0 };
    const { files, upTo } = zone
      ? nextReencryptionBatch(tree, zone.root, ezKeyVersionName, after, this.sliceEntries)
      : NO_SLICE;
    if (zone === undefined || files.length === 0) {
      this.propose({ ...empty, upTo });
      return;
    }
    const path = pathOf(zone.root);
    const old = files.map(({ edek }) => edek);
    edeks.provider.reencrypt(zone.info.keyName, old, (fresh: Edek[] | Failure) => {
      if (!isFailure(fresh)) {
        const changes = files.map(({ inodeId, edek }, at) => ({ inodeId, oldKey: edek.key, edek: fresh[at] as Edek }));
        return this.propose({ ...empty, files: changes, upTo });
      }
      logger.warn('files cannot be re-encrypted', { zone: path, after, files: files.length, reason: fresh.message });
      if (fresh.code === 'ConnectException') this.continueIn(RETRY_MS);
      else this.propose({ ...empty, failures: files.length, upTo });
    });
  }

  private propose(command: CommandMessage<typeof CommandKind.REENCRYPT_FILES>): void {
    if (this.isClosed) return;
    this.deps.proposer.proposeInternal(CommandKind.REENCRYPT_FILES, command, {
      applied: (result) => this.continueIn(isFailure(result) ? RETRY_MS : 0),
      refused: () => this.continueIn(RETRY_MS),
    });
  }
}
