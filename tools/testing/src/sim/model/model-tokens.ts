import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { REFUSED_OUTCOME } from './model-blocks.js';

/** See docs/reference/limits.md. */
const MAX_S3_KEYS_PER_USER = 100;

/** The delegation tokens and S3 keys that are valid. None expires within a run. */
export class ModelTokens {
  private readonly byNumber = new Map<number, CommandMessage<typeof CommandKind.ISSUE_TOKEN>>();
  /** By access key id. */
  private readonly s3KeyOwners = new Map<string, string>();
  lastNumber = 0;

  /** This works in safe mode too. */
  revokeS3Key(accessKeyId: string): string {
    return this.s3KeyOwners.delete(accessKeyId) ? 'true' : REFUSED_OUTCOME;
  }

  /** Carries out an entry if it is about tokens, and returns the outcome. */
  change(kind: CommandKind, user: string, message: unknown): string | undefined {
    if (kind === CommandKind.ISSUE_TOKEN) {
      // The number is a Java int, without -1 and 0.
      this.lastNumber = [-2, -1].includes(this.lastNumber) ? 1 : (this.lastNumber + 1) | 0;
      this.byNumber.set(this.lastNumber, message as CommandMessage<typeof kind>);
      return 'true';
    }
    if (kind === CommandKind.CREATE_S3_KEY) {
      const { accessKeyId, user: owner } = message as CommandMessage<typeof kind>;
      if ([...this.s3KeyOwners.values()].filter((each) => each === owner).length >= MAX_S3_KEYS_PER_USER)
        return REFUSED_OUTCOME;
      this.s3KeyOwners.set(accessKeyId, owner);
      return 'true';
    }
    if (kind !== CommandKind.RENEW_TOKEN && kind !== CommandKind.CANCEL_TOKEN) return undefined;
    const { sequenceNumber } = message as CommandMessage<typeof kind>;
    const token = this.byNumber.get(sequenceNumber);
    if (kind === CommandKind.RENEW_TOKEN) return token?.renewer === user ? 'true' : REFUSED_OUTCOME;
    if (token?.owner !== user && token?.renewer !== user) return REFUSED_OUTCOME;
    return String(this.byNumber.delete(sequenceNumber));
  }
}
