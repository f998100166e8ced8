import { isFailure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { ProtocolTable } from '@rfs/protocol/rpc';
import { encodeMembership } from '../raft/index.js';
import { checkLogVersionSupported, type MemberLogVersions, type RaftReplicator } from '../replicator/index.js';
import type { RaftSnapshotSource } from '../state-transfer/index.js';
import { raftSnapshotProtocol } from './protocol.js';

/**
 * Serves snapshots and the start of the journal to members whose next entry has been compacted.
 * @param source undefined on a journal node, which has no state, and with a remote store
 */
export function addRaftSnapshotProtocol(
  table: ProtocolTable,
  replicator: RaftReplicator,
  source: RaftSnapshotSource | undefined,
  versions: MemberLogVersions,
): void {
  table.add(raftSnapshotProtocol, {
    offer: (call, { index, knownVersion }) => {
      if (source === undefined) {
        call.fail(
          failure(
            'UnsupportedOperationException',
            'This member has no state to send: it is a journal node, or uses rfs.store',
          ),
        );
        return;
      }
      const tooOld = checkLogVersionSupported(call.clientAddress, knownVersion, versions);
      if (tooOld !== undefined) {
        call.fail(tooOld);
        return;
      }
      source.offer(index as LogIndex, (result) => {
        if (isFailure(result)) {
          call.fail(result);
          return;
        }
        const { id, mark, lengthBytes, digest } = result;
        const membership = encodeMembership(mark.membership);
        call.reply({ id, index: mark.index, term: mark.term, membership, lengthBytes, digest });
      });
    },
    read: (call, { id, offset }) => {
      const result = source?.read(id, offset) ?? failure('FileNotFoundException', 'This node keeps no copies');
      if (isFailure(result)) call.fail(result);
      else call.reply(result);
    },
    journalStart: (call) => {
      const start = replicator.retention.journalStart;
      if (start === undefined) {
        call.fail(failure('RetriableException', 'This node has no group yet, or is repairing its journal'));
        return;
      }
      const { index, term, membership } = start;
      call.reply({ index, term, membership: encodeMembership(membership) });
    },
  });
}
