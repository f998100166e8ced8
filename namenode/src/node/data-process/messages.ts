import type { WalkedFile } from '@rfs/client/data-movement';
import type { LostFoundPlan, LostFoundRequest } from '@rfs/client/repair';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { TokenProto } from '@rfs/protocol/messages';

/** How the data process connects to its namenode. */
export interface DataProcessStartOptions {
  /** All settings of the namenode, as strings. The process logs in with the same keytab or certificate. */
  readonly settings: Readonly<Record<string, string>>;
  readonly user: string;
  /** host:port of the namenode's RPC port. */
  readonly rpcAddress: string;
}

/** Work on the bytes of one file. */
export type DataProcessJob =
  | {
      readonly kind: 'convert';
      readonly file: WalkedFile;
      readonly policy: ErasureCodingPolicy;
      readonly bytesPerSecond: number;
    }
  | {
      readonly kind: 'rescue';
      readonly request: LostFoundRequest;
      readonly user: string;
      /** The user's delegation token, if the namenode's own credentials cannot act for the user. */
      readonly token: TokenProto | undefined;
    };

/** The methods of the data process. */
export interface DataProcessMethods {
  start(start: DataProcessStartOptions): void;
  /** Only a rescue has a result. */
  run(id: number, job: DataProcessJob): Promise<LostFoundPlan | undefined>;
  cancel(id: number): void;
}
