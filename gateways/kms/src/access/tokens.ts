import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { nextTokenSequenceNumber } from '@rfs/base/ids';
import { KMS_TOKEN_KIND } from '@rfs/client/kms';
import { type ExceptionCode, refusalError } from '@rfs/protocol/exceptions';
import type { TokenProto } from '@rfs/protocol/messages';
import {
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  encodeDelegationTokenIdentifier,
  isSamePassword,
  type TokenOwner,
  type TokenRevocations,
  tokenPassword,
} from '@rfs/protocol/tokens';
import type { EncryptedJsonFile, MasterKey } from '../keys/index.js';

interface Stored {
  readonly lastNumber: number;
  readonly tokens: readonly Row[];
}

interface Row {
  readonly number: number;
  readonly owner: string;
  readonly expiryMs: number;
}

export interface TokenLifetimes {
  readonly renewMs: number;
  readonly lifetimeMs: number;
}

/** The maximum number of tokens, because every change rewrites the whole token file. */
const MAX_TOKENS = 20_000;
const MAX_TOKENS_PER_USER = 2000;
const MAX_RENEWER_LENGTH = 256;

function refuse(code: ExceptionCode, text: string): never {
  throw refusalError(code, text);
}

/**
 * The delegation tokens of the KMS, with which the tasks of a job log in. Tokens persist across restarts. The methods
 * throw a FailureError.
 */
export class KmsDelegationTokens {
  private readonly file: EncryptedJsonFile<Stored>;
  private readonly key: Uint8Array;
  private readonly times: TokenLifetimes;
  private readonly clock: Clock;
  private readonly revocations: TokenRevocations | undefined;
  private rows: ReadonlyMap<number, Row>;
  private lastNumber: number;

  constructor(master: MasterKey, times: TokenLifetimes, clock: Clock, revocations: TokenRevocations | undefined) {
    this.revocations = revocations;
    this.file = master.file('tokens');
    this.key = master.derive('token passwords');
    this.times = times;
    this.clock = clock;
    const stored = this.file.read();
    this.rows = new Map(stored?.tokens.map((row) => [row.number, row]));
    this.lastNumber = stored?.lastNumber ?? 0;
  }

  issue({ user: owner, realUser = '', groups }: TokenOwner, renewer: string): TokenProto {
    const nowMs = this.clock.nowMs();
    const live = this.live();
    if (renewer.length > MAX_RENEWER_LENGTH) refuse('IllegalArgumentException', 'The name of the renewer is too long');
    if (live.length >= MAX_TOKENS || live.filter((row) => row.owner === owner).length >= MAX_TOKENS_PER_USER) {
      refuse('IOException', `There are too many delegation tokens for ${owner} to get another one. Cancel some`);
    }
    const sequenceNumber = nextTokenSequenceNumber(this.lastNumber, (number) => this.rows.has(number));
    this.lastNumber = sequenceNumber;
    const dates = { issueDateMs: nowMs, maxDateMs: nowMs + this.times.lifetimeMs };
    const identifier = encodeDelegationTokenIdentifier({
      owner,
      renewer,
      realUser,
      ...dates,
      sequenceNumber,
      masterKeyId: 0,
      groups,
    });
    this.save([
      ...live,
      { number: sequenceNumber, owner, expiryMs: Math.min(dates.maxDateMs, nowMs + this.times.renewMs) },
    ]);
    return { identifier, password: tokenPassword(this.key, identifier), kind: KMS_TOKEN_KIND, service: '' };
  }

  /** True for a token that this KMS has issued, whether it is still valid or not. */
  isOwn({ identifier, password }: TokenProto): boolean {
    return isSamePassword(password, tokenPassword(this.key, identifier));
  }

  ownerOf(token: TokenProto): TokenOwner {
    const { owner, realUser, groups } = this.valid(token);
    return { user: owner, realUser: realUser || undefined, groups };
  }

  /** Renews a token. Returns its new expiry time, in ms since 1970. */
  renew(token: TokenProto, user: string): number {
    const { owner, renewer, maxDateMs, sequenceNumber: number } = this.valid(token);
    if (renewer !== user) refuse('AccessControlException', `${user} tries to renew a token with another renewer`);
    const expiryMs = Math.min(maxDateMs, this.clock.nowMs() + this.times.renewMs);
    this.save([...this.live().filter((row) => row.number !== number), { number, owner, expiryMs }]);
    return expiryMs;
  }

  cancel(token: TokenProto, user: string): void {
    const { owner, renewer, sequenceNumber } = this.valid(token);
    if (user !== owner && user !== renewer)
      refuse('AccessControlException', `${user} is not authorized to cancel the token`);
    this.save(this.live().filter(({ number }) => number !== sequenceNumber));
  }

  private valid(token: TokenProto): DelegationTokenIdentifier {
    const content = decodeDelegationTokenIdentifier(token);
    if (isFailure(content) || !this.isOwn(token)) refuse('InvalidToken', 'This KMS has not issued the token');
    const { owner, realUser, issueDateMs, sequenceNumber } = content;
    const isRevoked = [owner, realUser || owner].some((user) => this.revocations?.covers(user, issueDateMs));
    if (!isRevoked && (this.rows.get(sequenceNumber)?.expiryMs ?? 0) >= this.clock.nowMs()) return content;
    return refuse('InvalidToken', `The token of ${owner} for the KMS has expired, or was cancelled`);
  }

  private live(): Row[] {
    const nowMs = this.clock.nowMs();
    return [...this.rows.values()].filter(({ expiryMs }) => expiryMs >= nowMs);
  }

  private save(tokens: readonly Row[]): void {
    this.file.write({ lastNumber: this.lastNumber, tokens });
    this.rows = new Map(tokens.map((row) => [row.number, row]));
  }
}
