import type { Failure } from '@rfs/base/failure';
import type { LogFacts } from '@rfs/base/log';
import type { FoundFile, LossyFile } from '@rfs/client/moving';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { TokenProto } from '@rfs/protocol/messages';

/** The first message to the data process. */
export interface Start {
  /** All settings of the namenode, as texts. The process logs in with the same keytab or certificate. */
  readonly settings: Readonly<Record<string, string>>;
  readonly user: string;
  /** host:port of the namenode's RPC port. */
  readonly rpcAddress: string;
}

/** Work on the bytes of one file. */
export type Job =
  | {
      readonly kind: 'convert';
      readonly file: FoundFile;
      readonly policy: ErasureCodingPolicy;
      readonly bytesPerSecond: number;
    }
  | {
      readonly kind: 'rescue';
      readonly file: LossyFile;
      readonly user: string;
      /** The user's delegation token, if the namenode's own credentials cannot act for them. */
      readonly token: TokenProto | undefined;
    };

/** A later message to the data process. Without `job`, it cancels the job with this id. */
export interface Request {
  readonly id: number;
  readonly job?: Job;
}

/**
 * A message from the data process: the end of a job, or a line for the namenode's log. A Failure arrives without its class,
 * so `isFailure` does not know it.
 */
export type Reply =
  | { readonly id: number; readonly result: boolean | Failure }
  | { readonly level: 'info' | 'warn' | 'error'; readonly message: string; readonly facts: LogFacts | undefined };
