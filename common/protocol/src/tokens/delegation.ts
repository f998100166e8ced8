import { type ByteReader, ByteWriter } from '@rfs/base/bytes';
import { failure, type HdfsFailure } from '../exceptions/index.js';
import type { TokenProto } from '../messages/index.js';
import { encodeTokenGroups, readTokenGroups } from './groups.js';
import { decodeOrEofFailure } from './token.js';
import { readHadoopText, readVariableLong, writeHadoopText, writeVariableLong } from './writable.js';

/** The content of a delegation token's identifier (AbstractDelegationTokenIdentifier). */
export interface DelegationTokenIdentifier {
  readonly owner: string;
  /**
   * True when the owner is a Kerberos principal, as in the tokens of Apache's namenodes. In those of rfs it is always a
   * user name, also if it looks like a principal, such as an email address.
   */
  readonly ownerIsPrincipal?: boolean;
  readonly renewer: string;
  readonly realUser: string;
  readonly issueDateMs: number;
  readonly maxDateMs: number;
  readonly sequenceNumber: number;
  readonly masterKeyId: number;
  /** The groups that an identity provider has asserted. They follow Hadoop's fields, where Hadoop does not look. */
  readonly groups?: readonly string[] | undefined;
}

/** The kind of the tokens that are used over RPC. */
export const DELEGATION_TOKEN_KIND = 'HDFS_DELEGATION_TOKEN';

const VERSION = 0;
/** Stands for the number of groups in a token that has none, to show that rfs has issued it. */
const NO_GROUPS = -1;

const looksLikePrincipal = (name: string): boolean => /[/@]/.test(name);

/** True if the identifier of a token that rfs issues for this user has nothing but Hadoop's fields. */
export function fitsHadoopTokenFormat(owner: string, groups: readonly string[] | undefined): boolean {
  return groups === undefined && !looksLikePrincipal(owner);
}

/**
 * False if Hadoop's Java client cannot log in to RPC with this token. The JDK's DigestMD5Client sends at most 4096 bytes:
 * the identifier as base64, and about 260 others.
 */
export function fitsJavaSaslResponse({ identifier }: Pick<TokenProto, 'identifier'>): boolean {
  return identifier.length <= 2850;
}

/** Reads a token's identifier. */
export function decodeDelegationTokenIdentifier({
  identifier,
}: Pick<TokenProto, 'identifier'>): DelegationTokenIdentifier | HdfsFailure {
  return decodeOrEofFailure<DelegationTokenIdentifier | HdfsFailure>(identifier, (reader) => {
    const version = reader.uint8();
    if (version !== VERSION) return failure('IOException', `Unknown version of delegation token ${version}`);
    const token = readTokenIdentifier(reader);
    if (reader.remaining > 0) return { ...token, ...readGroups(reader) };
    return looksLikePrincipal(token.owner) ? { ...token, ownerIsPrincipal: true } : token;
  });
}

/** Reads Hadoop's fields of an identifier, which follow its version. Throws MalformedBytes. */
export function readTokenIdentifier(reader: ByteReader): DelegationTokenIdentifier {
  return {
    owner: readHadoopText(reader),
    renewer: readHadoopText(reader),
    realUser: readHadoopText(reader),
    issueDateMs: readVariableLong(reader),
    maxDateMs: readVariableLong(reader),
    sequenceNumber: readVariableLong(reader),
    masterKeyId: readVariableLong(reader),
  };
}

function readGroups(reader: ByteReader): { groups?: string[] } {
  const count = readVariableLong(reader);
  return count === NO_GROUPS ? {} : { groups: readTokenGroups(reader, count) };
}

/** The bytes of a token's identifier. */
export function encodeDelegationTokenIdentifier(token: DelegationTokenIdentifier): Uint8Array {
  const writer = new ByteWriter(128);
  const { owner, renewer, realUser, issueDateMs, maxDateMs, sequenceNumber, masterKeyId, groups } = token;
  writer.uint8(VERSION);
  for (const name of [owner, renewer, realUser]) writeHadoopText(writer, name);
  for (const number of [issueDateMs, maxDateMs, sequenceNumber, masterKeyId]) writeVariableLong(writer, number);
  if (groups !== undefined) {
    writeVariableLong(writer, groups.length);
    writer.bytes(encodeTokenGroups(groups));
  } else if (looksLikePrincipal(owner) && !token.ownerIsPrincipal) writeVariableLong(writer, NO_GROUPS);
  return writer.copy();
}

/** DelegationTokenIdentifier.toString */
export function describeDelegationToken(token: DelegationTokenIdentifier): string {
  return (
    `token for ${token.owner}: HDFS_DELEGATION_TOKEN owner=${token.owner}, renewer=${token.renewer}, ` +
    `realUser=${token.realUser}, issueDate=${token.issueDateMs}, maxDate=${token.maxDateMs}, ` +
    `sequenceNumber=${token.sequenceNumber}, masterKeyId=${token.masterKeyId}`
  );
}
