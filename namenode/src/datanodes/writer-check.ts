import { type Failure, isFailure } from '@rfs/base/failure';
import { RowMiss } from '@rfs/base/store';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import {
  type RfsCheckWriterRequestProto,
  type RfsCheckWriterResponseProto,
  RfsWriterStatusProto as WriterStatus,
} from '@rfs/protocol/messages';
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

  /** Serves rfsCheckWriter. After a failure, the datanode repeats the call. */
  serve(request: RfsCheckWriterRequestProto, sink: ReplySink<RfsCheckWriterResponseProto>): void {
    const { group, machine } = this.deps;
    group.readIndex({
      refused: (refusal) => sink.fail(refusal),
      readable: () => {
        const status = machine.misses.orMiss(() => this.statusOf(request));
        if (status instanceof RowMiss) sink.fail(NOT_KNOWN_YET);
        else if (isFailure(status)) sink.fail(status);
        else sink.reply({ status });
      },
    });
  }

  private statusOf({ block, user }: RfsCheckWriterRequestProto): WriterStatus | Failure {
    const { blocks, machine } = this.deps;
    const { id, stamp } = toBlockRef(block);
    const blockId = owningBlockId(id);
    const found = blocks.summaryOf(blockId);
    if (found === 'ABSENT') return WriterStatus.UNKNOWN_BLOCK;
    if (found === 'UNDECIDED') return NOT_KNOWN_YET;
    if (found.state === BlockState.COMPLETE && stamp === found.stamp) return WriterStatus.COMPLETED;
    const isWriting = stamp >= found.stamp && isWritingBlock(machine.tree, user, found.owner, blockId);
    return isWriting ? WriterStatus.WRITING : WriterStatus.NOT_WRITING;
  }
}
