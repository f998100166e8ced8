import { userInfo } from 'node:os';
import { isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';

const FILE_MODE = { perm: 0o644 };
const DIRECTORY_MODE = { perm: 0o755 };
/** CreateFlagProto.CREATE. */
const CREATE = 1;
/** SafeModeActionProto.SAFEMODE_GET. */
const GET = 3;
const BLOCK_BYTES = 1024 * 1024;
const CLIENT = 'load';

/** The outcome of a call: done, or unknown because the connection ended. A refusal is thrown. */
export type CallOutcome = 'done' | 'unknown';

/** A client of a namenode that may be killed at any time. It never repeats a call. */
export class CrashTolerantNamenodeClient {
  readonly identity = new RpcClientIdentity(systemRandom());
  private readonly client: ReconnectingRpcClient;

  constructor(rpc: string) {
    const [host, port] = rpc.split(':') as [string, string];
    this.client = new ReconnectingRpcClient(
      {
        host,
        port: Number(port),
        user: userInfo().username,
        protocol: protocols.client,
        identity: this.identity,
        clock: systemClock,
      },
      { firstMs: 0, maxMs: 0 },
    );
  }

  /** Makes a directory and its missing parents. The caller may choose the call id. */
  mkdirs(src: string, callId?: number): Promise<CallOutcome> {
    const options = callId === undefined ? {} : { callId };
    return outcome(
      callAsync(this.client, protocols.client, 'mkdirs', { src, masked: DIRECTORY_MODE, createParent: true }, options),
    );
  }

  /** Makes an empty file and completes it. */
  async makeFile(src: string): Promise<CallOutcome> {
    const made = await outcome(
      callAsync(this.client, protocols.client, 'create', {
        src,
        masked: FILE_MODE,
        clientName: CLIENT,
        createFlag: CREATE,
        createParent: true,
        replication: 1,
        blockSize: BLOCK_BYTES,
        cryptoProtocolVersion: [],
      }),
    );
    if (made === 'unknown') return made;
    return outcome(callAsync(this.client, protocols.client, 'complete', { src, clientName: CLIENT }));
  }

  rename(src: string, dst: string): Promise<CallOutcome> {
    return outcome(callAsync(this.client, protocols.client, 'rename2', { src, dst, overwriteDest: false }));
  }

  remove(src: string): Promise<CallOutcome> {
    return outcome(callAsync(this.client, protocols.client, 'delete', { src, recursive: true }));
  }

  /** Returns whether a path exists; undefined when the namenode does not answer. */
  async exists(src: string): Promise<boolean | undefined> {
    const reply = await callAsync(this.client, protocols.client, 'getFileInfo', { src });
    return isFailure(reply) ? undefined : reply.fs !== undefined;
  }

  /** Returns whether the namenode accepts changes: it answers, and it is not in safe mode. */
  async takesChanges(): Promise<boolean> {
    const reply = await callAsync(this.client, protocols.client, 'setSafeMode', { action: GET, checked: false });
    return !isFailure(reply) && !reply.result;
  }

  /** The names in a directory; empty when the directory does not exist, undefined when the namenode does not answer. */
  async names(src: string): Promise<string[] | undefined> {
    const found: string[] = [];
    for (let startAfter: Uint8Array = new Uint8Array(0); ;) {
      const reply = await callAsync(this.client, protocols.client, 'getListing', {
        src,
        startAfter,
        needLocation: false,
      });
      if (isFailure(reply)) return undefined;
      const { partialListing = [], remainingEntries = 0 } = reply.dirList ?? {};
      for (const { path } of partialListing) {
        found.push(Buffer.from(path).toString());
        startAfter = Uint8Array.from(path);
      }
      if (remainingEntries === 0) return found;
    }
  }

  close(): void {
    this.client.close();
  }
}

/** Failures after which it is unknown whether the call was carried out, and failures of calls that were never sent. */
const LOST = new Set(['ConnectException', 'EOFException', 'SocketTimeoutException']);

async function outcome(reply: Promise<unknown>): Promise<CallOutcome> {
  const answer = await reply;
  if (!isFailure(answer)) return 'done';
  if (LOST.has(answer.code)) return 'unknown';
  throw new Error(`${answer.code}: ${answer.message}`);
}
