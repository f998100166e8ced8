import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import {
  decodeGroupProto,
  encodeGroupProto,
  type IncarnationProto,
  type MemberProto,
  MemberRole,
} from '../../../generated/raft.js';
import type { PeerId } from '../../raft/index.js';
import type { RaftMemberInfo } from './group.js';

/** The description of a group's members. It is the context of the group's membership entries. */
export interface MemberRoster {
  /** The cluster id. Empty in groups that were created before membership entries included it. */
  readonly clusterId: string;
  /** The highest Raft id ever assigned. Ids are never reused, even after their members are removed. */
  readonly lastId: PeerId;
  readonly members: readonly RaftMemberInfo[];
  /** Undefined for a group that no restore has created. */
  readonly incarnation?: IncarnationProto | undefined;
}

export const EMPTY_MEMBER_ROSTER: MemberRoster = { clusterId: '', lastId: 0, members: [] };

/** Encodes a roster as the context of a membership entry. */
export function encodeRoster(roster: MemberRoster): Uint8Array {
  const writer = new ByteWriter(256);
  encodeGroupProto(writer, {
    clusterId: roster.clusterId,
    lastId: roster.lastId,
    members: roster.members.map(encodeRaftMember),
    incarnation: roster.incarnation,
  });
  return writer.copy();
}

/** Decodes a roster. Throws MalformedBytes. An empty context gives {@link EMPTY_MEMBER_ROSTER}. */
export function decodeRoster(context: Uint8Array): MemberRoster {
  if (context.length === 0) return EMPTY_MEMBER_ROSTER;
  const { clusterId, lastId, members, incarnation } = decodeGroupProto(new ByteReader(context), context.length);
  return { clusterId, lastId, members: members.map(decodeRaftMember), ...(incarnation && { incarnation }) };
}

/** Encodes a member for the wire. */
export function encodeRaftMember({ role, ...member }: RaftMemberInfo): MemberProto {
  return { ...member, role: role === 'journal' ? MemberRole.JOURNAL : MemberRole.NAMENODE };
}

/** Decodes a member from the wire. Throws MalformedBytes for a role that this version does not know. */
export function decodeRaftMember(message: MemberProto): RaftMemberInfo {
  const { id, name, role, rpc, http, peer, isReader, replaces } = message;
  if (role !== MemberRole.JOURNAL && role !== MemberRole.NAMENODE) {
    throw new MalformedBytes(`member ${id} has the unknown role ${role}`);
  }
  const known = role === MemberRole.JOURNAL ? 'journal' : 'namenode';
  return {
    id,
    name,
    role: known,
    rpc,
    http,
    ...(peer === undefined ? {} : { peer }),
    ...(isReader && { isReader }),
    ...(replaces && { replaces }),
  };
}
