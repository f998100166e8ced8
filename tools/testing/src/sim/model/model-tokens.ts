import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { REFUSED_OUTCOME } from './model-blocks.js';

/** The delegation tokens and S3 keys that are valid. None expires within a run. */
export class ModelTokens {
  private readonly byNumber = new Map<number, CommandMessage<typeof CommandKind.ISSUE_TOKEN>>();
  private readonly accessKeyIds = new Set<string>();
  lastNumber = 0;

  /** This works in safe mode too. */
  revokeS3Key(accessKeyId: string): string {
    return this.accessKeyIds.delete(accessKeyId) ? 'true' : REFUSED_OUTCOME;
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
      this.accessKeyIds.add((message as CommandMessage<typeof kind>).accessKeyId);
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
