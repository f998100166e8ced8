import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import { GetBlocksRequestProto, GetBlocksResponseProto } from '@rfs/protocol/messages';
import type { ReplySink } from '@rfs/protocol/service';
import type { BalancerBlocksService } from '../../admin/index.js';
import type { BlockListingProto } from '../../generated/federation.js';
import type { Nameservice } from '../../generated/mounts.js';
import type { FederationState, StateMachine } from '../../namespace/index.js';
import { runTask, settleAllTasks, type Task, waitForCallback } from '../../runtime/index.js';
import type { NameserviceLeaderCache } from '../links/index.js';

type Listed = GetBlocksResponseProto | Failure;

/** Lists the blocks of all nameservices for a balancer, whichever namenode the balancer calls. */
export class FederatedBalancerBlockListings {
  private readonly machine: StateMachine;
  private readonly own: Pick<BalancerBlocksService, 'getBlocks'>;
  private readonly leaders: NameserviceLeaderCache;

  constructor(machine: StateMachine, own: Pick<BalancerBlocksService, 'getBlocks'>, leaders: NameserviceLeaderCache) {
    this.machine = machine;
    this.own = own;
    this.leaders = leaders;
  }

  /** NamenodeProtocol.getBlocks. */
  getBlocks(request: GetBlocksRequestProto, sink: ReplySink<GetBlocksResponseProto>): void {
    const { federation } = this.machine;
    if (federation === undefined) this.own.getBlocks(request, sink);
    else
      runTask(this.gather(federation, request), (listed) =>
        isFailure(listed) ? sink.fail(listed) : sink.reply(listed),
      );
  }

  /** Lists this nameservice's blocks for a namenode of another nameservice. */
  listBlocks(request: BlockListingProto, sink: ReplySink<BlockListingProto>): void {
    this.own.getBlocks(contentOf(GetBlocksRequestProto, request), {
      reply: (listed) => sink.reply({ message: encodeToBytes(GetBlocksResponseProto, listed) }),
      fail: (refusal) => sink.fail(refusal),
    });
  }

  /**
   * Merges the listings. A nameservice that is down is skipped, unless the balancer would then conclude that none of
   * its replicas is misplaced.
   */
  private *gather({ table, self }: FederationState, request: GetBlocksRequestProto): Task<GetBlocksResponseProto> {
    const others = table.nameservices.filter(({ isRemoved }, number) => number !== self && !isRemoved);
    const share = { ...request, size: Math.ceil(request.size / (others.length + 1)) };
    const local = waitForCallback<Listed>((done) => this.own.getBlocks(share, { reply: done, fail: done }));
    const responses = yield* settleAllTasks([local, ...others.map((other) => this.request(other, share))]);
    const counted = responses.filter(
      (response, at) => at === 0 || request.rfsMisplaced === true || !isFailure(response),
    );
    const listings = counted.map((response) => orThrow(response));
    return { ...listings[0], blocks: { blocks: listings.flatMap(({ blocks }) => blocks.blocks) } };
  }

  private *request(nameservice: Nameservice, request: GetBlocksRequestProto): Task<Listed> {
    const response = yield* this.leaders.call(nameservice, 'listBlocks', {
      message: encodeToBytes(GetBlocksRequestProto, request),
    });
    return isFailure(response) ? response : contentOf(GetBlocksResponseProto, response);
  }
}

function contentOf<Message>(codec: Codec<Message>, { message }: BlockListingProto): Message {
  return codec.decode(new ByteReader(Uint8Array.from(message)), message.length);
}
