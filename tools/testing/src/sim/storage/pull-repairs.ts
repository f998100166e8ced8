import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { RfsPullProto } from '@rfs/protocol/messages';
import type { PullRepairsView, SimDatanode, SimNamenodeServices, SimWorld } from '../world/types.js';
import type { BlockReference, SimReplica } from './replica.js';
import { simulateRpcCall } from './rpc.js';

const TIMEOUT_MS = 3000;
/** For one in this many replicas, the volume has no room for a repair. */
const UNREPAIRABLE_ONE_IN = 2;

/** What a holder can give: all of the text, but for the damaged range. */
interface Offer {
  readonly text: string;
  readonly damagedRange: number | undefined;
}

/**
 * The damage of a datanode's replicas, and its pulls. Damage is only a number of a range. The text stays right, because
 * checksums keep damaged bytes from every reader.
 */
export class SimPullRepairs implements PullRepairsView {
  readonly isEnabled: boolean;
  private readonly world: SimWorld;
  private readonly node: SimDatanode;
  private readonly damage = new Map<number, { replica: SimReplica; stamp: number; range: number }>();

  /** @param isEnabled false for a datanode like Apache's */
  constructor(world: SimWorld, node: SimDatanode, isEnabled: boolean) {
    this.world = world;
    this.node = node;
    this.isEnabled = isEnabled;
  }

  damagedRange(id: number): number | undefined {
    const damage = this.damage.get(id);
    const isSame = damage !== undefined && this.node.replicas.get(id) === damage.replica;
    return isSame && this.node.holds(id, damage.stamp) ? damage.range : undefined;
  }

  spoil({ id, stamp }: BlockReference, range: number): void {
    if (!this.isEnabled || !this.node.holds(id, stamp)) return;
    this.damage.set(id, { replica: this.node.replicas.get(id)!, stamp, range });
  }

  scan(server: SimNamenodeServices): void {
    const { world, node } = this;
    for (const [id, { stamp, range, replica }] of this.damage) {
      const helps = ({ pulls }: SimDatanode) => pulls.isEnabled && pulls.damagedRange(id) !== range;
      const canBeRepaired = () =>
        !world.leaving.has(node) && world.datanodes.some((other) => other.holds(id, stamp) && helps(other));
      if (this.damagedRange(id) === undefined) this.damage.delete(id);
      else if (world.isEnding && !canBeRepaired()) {
        // Every run must end healthy, so this was only a loose cable.
        this.damage.delete(id);
        node.verify(id);
      } else {
        const block = { id: id as BlockId, stamp: stamp as GenerationStamp, lengthBytes: replica.text.length };
        server.blocks.reportBadBlock(block, node.id.datanodeUuid, '');
      }
    }
  }

  /** Carries out an order. */
  pull(
    { block: { blockId: id, generationStamp: stamp, numBytes }, sources: holders }: RfsPullProto,
    done: (succeeded: boolean) => void,
  ): void {
    const { world, node } = this;
    const offerOf = (holder: SimDatanode): Offer | null => {
      const text = holder.replicas.get(id)?.text;
      const fits = text !== undefined && text.length === numBytes && holder.holds(id, stamp);
      return fits ? { text, damagedRange: holder.pulls.damagedRange(id) } : null;
    };
    const offers: Offer[] = [];
    let waiting = holders.datanodes.length;
    for (const holder of holders.datanodes.map((info) => world.datanodeAt(info.id))) {
      simulateRpcCall<Offer | null>(
        world,
        { endpoint: node.endpoint, process: node.process! },
        holder.endpoint,
        TIMEOUT_MS,
        (back) => holder.serve(node.endpoint, offerOf, back),
        (offer) => {
          if (offer && holder.copyFault !== 'unreadable' && node.copyFault !== 'unreachable') offers.push(offer);
          if (--waiting === 0) done(this.finish({ id, stamp }, offers, offerOf(node)));
        },
      );
    }
  }

  private finish(block: BlockReference, offers: readonly Offer[], own: Offer | null): boolean {
    const { node } = this;
    const [first] = offers;
    if (first === undefined) return false;
    const lacksRange = (offer: Offer) => offer.damagedRange !== undefined && offer.damagedRange === first.damagedRange;
    if (offers.every(lacksRange) && (own === null || lacksRange(own))) return false;
    const old = node.replicas.get(block.id);
    if (old !== undefined && this.isUnrepairable(block, old)) return false;
    if (!node.work.replace(block, first.text)) return false;
    if (old !== undefined) node.verify(block.id);
    return true;
  }

  /** Only where the plain way is open: it deletes an outdated replica, and a damaged one if there are two good ones. */
  private isUnrepairable({ id, stamp }: BlockReference, old: SimReplica): boolean {
    const { datanodes, leaving } = this.world;
    const isGood = (node: SimDatanode) => node.holds(id, stamp) && node.pulls.damagedRange(id) === undefined;
    const good = datanodes.filter((node) => node !== this.node && !leaving.has(node) && isGood(node));
    return old.stamp % UNREPAIRABLE_ONE_IN === 0 && (old.stamp < stamp || good.length >= 2);
  }
}
