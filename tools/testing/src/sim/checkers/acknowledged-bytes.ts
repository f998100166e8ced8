import type { BlockId } from '@rfs/base/ids';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimNamenodeServices, SimWorld } from '../world/types.js';

/** Checks that pipeline recovery and lease recovery keep the bytes that a pipeline has acknowledged to its writer. */
export class AcknowledgedBytesChecker {
  /** By the id of an incomplete block. */
  private readonly texts = new Map<number, string>();
  private readonly world: SimWorld;

  constructor(world: SimWorld) {
    this.world = world;
  }

  /** All datanodes of the pipeline with this stamp have acknowledged `text`. */
  record(id: number, stamp: number, text: string): void {
    const block = this.world.history.blocks.byId.get(id);
    if (block?.state === 'open' && block.stamp === stamp) this.texts.set(id, text);
  }

  /**
   * A leader has commanded a recovery. Bytes may be lost if all replicas that have them are on dead datanodes, or on stale
   * ones if the primary is like Apache's.
   */
  recovering({ blocks }: SimNamenodeServices, primary: SimDatanode, { b, locs }: LocatedBlockProto): void {
    const { blockId: id, generationStamp: stamp } = b;
    const live = blocks.datanodes.get(primary.id.datanodeUuid)?.isRfs
      ? blocks.recoveryLocations(id as BlockId).map(({ storage }) => storage.datanode.uuid)
      : locs.map((each) => each.id.datanodeUuid);
    const isKept = this.world.datanodes.some((node) => {
      const replica = node.replicas.get(id);
      return live.includes(node.id.datanodeUuid) && replica !== undefined && replica.stamp >= stamp && !replica.isTorn;
    });
    if (!isKept) this.texts.delete(id);
  }

  /** The block is complete with this content. */
  completed(id: number, content: string): void {
    const text = this.texts.get(id) ?? '';
    this.texts.delete(id);
    assertInvariant(
      content.startsWith(text),
      'durability',
      () => `block ${id} is "${content}", but "${text}" was acknowledged`,
    );
  }

  /** A recovery trusts a current replica that is being written, so each must have all acknowledged bytes. */
  check(): void {
    for (const [id, text] of this.texts) {
      const block = this.world.history.blocks.byId.get(id);
      if (block === undefined) {
        this.texts.delete(id);
        continue;
      }
      for (const node of this.world.datanodes) {
        const replica = node.replicas.get(id);
        if (replica?.state !== 'RBW' || replica.isTorn || replica.stamp < block.stamp) continue;
        assertInvariant(
          replica.text.startsWith(text),
          'durability',
          () => `${node.id.datanodeUuid} continues block ${id} with "${replica.text}", but "${text}" was acknowledged`,
        );
      }
    }
  }
}
