import type { Failure } from '@rfs/base/failure';
import type { SlowOperation } from '@rfs/base/slow-operations';
import { type RecordChannelDeps, type ThreadChannel, withTransferList } from '@rfs/base/threads';
import type { ValidToken } from '@rfs/protocol/tokens';
import type { FailedLogin } from '@rfs/protocol/users';
import type { CallQueueSettings } from '../../routing/index.js';

/** What each RPC worker gets at its start. */
export interface RpcWorkerData {
  /** The text of the cluster secret; undefined if block tokens are disabled. */
  readonly secret: string | undefined;
  readonly callQueue: CallQueueSettings;
  readonly auditsDecisions: boolean;
}

/** What either thread calls in the other. */
interface Records {
  /** See `RecordChannel.receive`. */
  records(bytes: Uint8Array, values: readonly unknown[]): void;
}

export type RpcWorkerCalls = Records;

export interface RpcMainThreadCalls extends Records {
  verifyToken(identifier: Uint8Array): Promise<ValidToken | Failure>;
  loginFailed(login: FailedLogin): void;
  slowCall(call: SlowOperation): void;
}

/** The `post` of a `RecordChannel` to the other thread. */
export function postRecords(thread: ThreadChannel<Records>): RecordChannelDeps['post'] {
  return (bytes, values, transfers) => thread.notify('records', withTransferList(bytes, transfers), values);
}
