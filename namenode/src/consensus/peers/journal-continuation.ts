// A member whose damaged journal hides its vote, the membership or the commit index normally joins again under a new id.
// That needs a leader that can admit it and send it a state. Under any other leader, a namenode keeps its id and its store,
// and continues its journal after an entry that the leader has committed. It then recovers as after any loss of writes, and
// fetches the entries that its store lacks.

import { MalformedBytes } from '@rfs/base/bytes';
import type { JournalContinuationProto } from '../../generated/raft.js';
import { type JournalRemains, MAX_MEMBERSHIP_BYTES } from '../journal/index.js';
import { decodeMembership, encodeMembership } from '../raft/index.js';
import { decodeRoster, type RaftReplicator } from '../replicator/index.js';
import { isRaftGroupRestoredFrom } from './conflicting-groups.js';

/** Where the voting namenode `name` may continue its journal. Undefined unless this member leads without a usable state. */
export function offerJournalContinuation(
  { lastOwnCommit: mark, self, isWithdrawn }: RaftReplicator,
  name: string,
): JournalContinuationProto | undefined {
  if (mark === undefined) return undefined;
  const { index, term, membership } = mark;
  const namenodes = decodeRoster(membership.context).members.filter(
    ({ id, role }) => role === 'namenode' && membership.voters.includes(id),
  );
  const owner = namenodes.find((member) => member.name === name && member.id !== self);
  if (owner === undefined || (!isWithdrawn && namenodes.some(({ id }) => id === self))) return undefined;
  return { owner: owner.id, index, term, membership: encodeMembership(membership) };
}

/** True if an offer is well-formed, and nothing in the damaged journal shows that it is meant for another member or group. */
export function fitsJournalRemains(offer: JournalContinuationProto, { header }: JournalRemains): boolean {
  if (offer.membership.length > MAX_MEMBERSHIP_BYTES || offer.owner !== (header?.owner ?? offer.owner)) return false;
  try {
    const { voters, context } = decodeMembership(offer.membership);
    if (!voters.includes(offer.owner) || voters.length < 2) return false;
    const offered = decodeRoster(context);
    if (header === undefined || header.membership.length === 0) return true;
    const { clusterId, incarnation } = decodeRoster(decodeMembership(header.membership).context);
    if (clusterId !== offered.clusterId) return false;
    if (incarnation === undefined || incarnation.id === offered.incarnation?.id) return true;
    return offered.incarnation !== undefined && isRaftGroupRestoredFrom(offered.incarnation, incarnation);
  } catch (error) {
    if (error instanceof MalformedBytes) return false;
    throw error;
  }
}
