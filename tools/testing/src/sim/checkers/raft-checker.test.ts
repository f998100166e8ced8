import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Journal } from '@rfs/namenode/consensus/journal';
import type { RaftMessage } from '@rfs/namenode/consensus/raft';
import { RaftChecker } from './raft-checker.js';

/** Member 1 votes in term 2, and restarts with a journal that has the term but not the vote. */
function forgetVoteFor(candidate: number): void {
  const checker = new RaftChecker();
  checker.sent({ type: 'requestVoteReply', from: 1, to: candidate, term: 2, granted: true, pre: false } as RaftMessage);
  checker.restarted(1, { hardState: { term: 2, vote: 0 }, firstIndex: 1 } as Journal, 0);
}

test("the Raft checker requires a vote for another member to be durable, but not a candidate's vote for itself", () => {
  assert.throws(() => forgetVoteFor(2), /1 has forgotten its vote for 2/);
  assert.doesNotThrow(() => forgetVoteFor(1));
});
