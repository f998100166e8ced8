import { RowMiss } from '@rfs/base/store';
import type { LocationPurpose } from '../blocks/index.js';
import { type BlockReplicas, noReplicas, type ReplicaLocator, type ReplicaSource } from '../clients/index.js';
import type { BlockRow } from '../namespace/index.js';
import type { LocationQuery } from './records.js';

/** Ends a handler on a worker, so that the main thread serves its call. PERF: capturing a stack takes longer than a read. */
export const NOT_ON_WORKER = new RowMiss();

/** A read of more blocks is relayed. */
const MAX_QUERIED_BLOCKS = 4096;

/** For the first run of a handler: notes the blocks that it asks for, and finds no replica. */
export class QueryRecorder implements ReplicaLocator, ReplicaSource {
  query: LocationQuery = emptyLocationQuery();

  forReader(_clientAddress: string, purpose: LocationPurpose, mayWait: boolean): ReplicaSource {
    this.query.purpose = purpose;
    this.query.mayWait = mayWait;
    return this;
  }

  replicasOf({ id, stamp, lengthBytes, state }: BlockRow, dataBlocks: number | undefined): BlockReplicas {
    if (this.query.blocks.push({ id, stamp, lengthBytes, state, dataBlocks }) > MAX_QUERIED_BLOCKS) throw NOT_ON_WORKER;
    return noReplicas(stamp);
  }
}

export function emptyLocationQuery(): LocationQuery {
  return { purpose: 'list', mayWait: false, blocks: [] };
}

/**
 * For the second run: has the main thread's answers to the query of the first. The rows may have changed in between. An
 * answer is used only for exactly the block that it is about, and the call is relayed if it needs another.
 */
export class GrantedReplicas implements ReplicaLocator, ReplicaSource {
  private query = emptyLocationQuery();
  private answers: readonly BlockReplicas[] = [];
  private next = 0;

  /** @param answers one for each block of the query */
  use(query: LocationQuery, answers: readonly BlockReplicas[]): void {
    this.query = query;
    this.answers = answers;
    this.next = 0;
  }

  /** The arguments follow from the request, so they are those of the first run. */
  forReader(): ReplicaSource {
    return this;
  }

  /** Both runs ask in the same order. */
  replicasOf({ id, stamp, lengthBytes, state }: BlockRow, dataBlocks: number | undefined): BlockReplicas {
    const { blocks } = this.query;
    while (this.next < blocks.length) {
      const at = this.next++;
      const asked = blocks[at]!;
      if (asked.id !== id || asked.stamp !== stamp || asked.lengthBytes !== lengthBytes) continue;
      if (asked.state === state && asked.dataBlocks === dataBlocks) return this.answers[at]!;
    }
    throw NOT_ON_WORKER;
  }
}
