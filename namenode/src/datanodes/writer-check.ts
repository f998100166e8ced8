import { owningBlockId } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import {
  type RfsCheckWriterRequestProto,
  type RfsCheckWriterResponseProto,
  type RfsWriterCheckProto,
  RfsWriterStatusProto as WriterStatus,
} from '@rfs/protocol/messages';
import { MAX_WRITER_CHECKS } from '@rfs/protocol/rpc';
import type { ReplySink } from '@rfs/protocol/service';
import { type BlockManager, BlockState } from '../blocks/index.js';
import { toBlockRef } from '../clients/index.js';
import type { RaftGroup } from '../consensus/replicator/index.js';
import { isWritingBlock, type StateMachine } from '../namespace/index.js';

interface Deps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly group: Pick<RaftGroup, 'readIndex'>;
}

const NOT_KNOWN_YET = failure('RetriableException', 'The state of the block is being loaded, or the block is moving');

/**
 * Tells datanodes whether a user is still writing a block (docs/contributing/security.md#former-writers). It is a
 * linearizable read, so any member may serve it.
 */
export class BlockWriterCheck {
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** Serves rfsCheckWriter with one read index for all its checks. The datanode repeats failed and undecided checks. */
  serve(request: RfsCheckWriterRequestProto, sink: ReplySink<RfsCheckWriterResponseProto>): void {
    const checks = [request, ...request.additionalChecks];
    if (checks.length > MAX_WRITER_CHECKS) {
      const message = `rfsCheckWriter has ${checks.length} checks, but at most ${MAX_WRITER_CHECKS} are allowed`;
      sink.fail(failure('IOException', message));
      return;
    }
    this.deps.group.readIndex({
      refused: (refusal) => sink.fail(refusal),
      readable: () => {
        const [status, ...additionalStatuses] = this.statusesOf(checks);
        if (checks.length === 1 && status === WriterStatus.UNDECIDED) sink.fail(NOT_KNOWN_YET);
        else sink.reply({ status: status!, additionalStatuses });
      },
    });
  }

  /** The checks share one allowance of waits for a remote store. Those from the first missing row on stay undecided. */
  private statusesOf(checks: readonly RfsWriterCheckProto[]): WriterStatus[] {
    const statuses = checks.map((): WriterStatus => WriterStatus.UNDECIDED);
    this.deps.machine.misses.orMiss(() => {
      for (const [at, check] of checks.entries()) statuses[at] = this.statusOf(check);
    });
    return statuses;
  }

  private statusOf({ block, user }: RfsWriterCheckProto): WriterStatus {
    const { blocks, machine } = this.deps;
    const { id, stamp } = toBlockRef(block);
    const blockId = owningBlockId(id);
    const found = blocks.summaryOf(blockId);
    if (found === 'ABSENT') return WriterStatus.UNKNOWN_BLOCK;
    if (found === 'UNDECIDED') return WriterStatus.UNDECIDED;
    if (found.state === BlockState.COMPLETE && stamp === found.stamp) return WriterStatus.COMPLETED;
    const isWriting = stamp >= found.stamp && isWritingBlock(machine.tree, user, found.owner, blockId);
    return isWriting ? WriterStatus.WRITING : WriterStatus.NOT_WRITING;
  }
}
