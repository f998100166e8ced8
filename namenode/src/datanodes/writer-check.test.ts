import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex } from '@rfs/base/ids';
import { RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import { MAX_WRITER_CHECKS } from '@rfs/protocol/rpc';
import { type BlockManager, BlockState } from '../blocks/index.js';
import type { StateMachine } from '../namespace/index.js';
import { BlockWriterCheck } from './writer-check.js';

const { COMPLETED, UNKNOWN_BLOCK, UNDECIDED } = WriterStatus;
const [COMPLETE_ID, ABSENT_ID, MOVING_ID] = [0, 1, 2];
const SUMMARIES = [{ state: BlockState.COMPLETE, stamp: 1001 }, 'ABSENT', 'UNDECIDED'];

/** Serves one call. Returns its statuses or its failure, and the number of read indexes that it has requested. */
function serve(...blockIds: number[]): [WriterStatus[] | string, number] {
  let readIndexes = 0;
  let result: WriterStatus[] | string = 'no response';
  const [first, ...additionalChecks] = blockIds.map((blockId) => ({
    block: { poolId: 'BP', blockId, generationStamp: 1001 },
    user: 'eve',
  }));
  new BlockWriterCheck({
    machine: { misses: { orMiss: (work: () => void) => work() } } as unknown as StateMachine,
    blocks: { summaryOf: (id: number) => SUMMARIES[id] } as unknown as BlockManager,
    group: {
      readIndex: (sink) => {
        readIndexes++;
        sink.readable(1 as LogIndex);
      },
    },
  }).serve(
    { ...first!, additionalChecks },
    {
      reply: ({ status, additionalStatuses }) => {
        result = [status, ...additionalStatuses];
      },
      fail: ({ code, message }) => {
        result = `${code}: ${message}`;
      },
    },
  );
  return [result, readIndexes];
}

test('a batch takes one read index, and a moving block does not fail its other checks', () => {
  assert.deepEqual(serve(MOVING_ID, COMPLETE_ID, ABSENT_ID), [[UNDECIDED, COMPLETED, UNKNOWN_BLOCK], 1]);
});

test('a single check never gets the status UNDECIDED, which a datanode of release 1.0 does not know', () => {
  assert.deepEqual(serve(COMPLETE_ID), [[COMPLETED], 1]);
  assert.match(String(serve(MOVING_ID)[0]), /^RetriableException/);
});

test('a batch above the limit is refused before it causes any work', () => {
  const full = Array<number>(MAX_WRITER_CHECKS).fill(ABSENT_ID);
  assert.deepEqual(serve(...full), [full.map(() => UNKNOWN_BLOCK), 1]);
  const refusal = 'IOException: rfsCheckWriter has 257 checks, but at most 256 are allowed';
  assert.deepEqual(serve(...full, ABSENT_ID), [refusal, 0]);
});
