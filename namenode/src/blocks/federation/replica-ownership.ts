import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { BlockMap } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { SafeMode } from '../safe-mode.js';

/** The maximum size of one id list, which a datanode can process without a noticeable pause. */
const LIST_BYTES = 64 * 1024;

interface Deps {
  readonly status: NamenodeStatus;
  readonly map: BlockMap;
  readonly safeMode: SafeMode;
}

/**
 * Builds the leader's response to one report: which replicas this nameservice owns and which it does not. A datanode
 * reports an owned replica to no other nameservice, so the leader claims a replica only if ownership is certain.
 * Disowning is always safe.
 */
export class ReplicaOwnershipResponseBuilder {
  private readonly deps: Deps;
  private readonly owned = new IdLists();
  private readonly disowned = new IdLists();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /**
   * @param hasChanged false in a full report. While files are being exported, the destination nameservice may need to
   * see a changed replica before this nameservice learns the outcome
   */
  add(replica: BlockId, hasChanged: boolean): void {
    const { map, status, safeMode } = this.deps;
    if (status.federation === undefined || !status.leader || status.rebuilding) return;
    const slot = map.slotOf(owningBlockId(replica));
    if (
      slot < 0 ||
      map.isImported(slot) ||
      (status.federation.isEvicting && status.federation.isHidden(map.inodeOf(slot)) !== false)
    )
      this.disowned.add(replica);
    else if (safeMode.isEpochConfirmed && !status.federation.isExporting) this.owned.add(replica);
    else if (hasChanged) this.disowned.add(replica);
  }

  /** The response fields. Each element is a list of zigzag-encoded ids. */
  message(): { owned: Uint8Array[]; disowned: Uint8Array[] } {
    return { owned: this.owned.all(), disowned: this.disowned.all() };
  }
}

class IdLists {
  private readonly writers: ByteWriter[] = [];

  add(id: BlockId): void {
    if ((this.writers.at(-1)?.offset ?? LIST_BYTES) >= LIST_BYTES) this.writers.push(new ByteWriter(64));
    this.writers.at(-1)?.zigzagId(id);
  }

  all(): Uint8Array[] {
    return this.writers.map((writer) => writer.written());
  }
}
