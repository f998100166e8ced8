import { type Clock, pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import { REPLICATION_EC_POLICY } from '@rfs/protocol/erasure-coding';
import { XAttrProto_XAttrNamespaceProto as Namespace } from '@rfs/protocol/messages';
import { parentOf } from './paths.js';
import { MirrorRefused } from './refusal.js';

const HOLDER = { namespace: Namespace.USER, name: 'rfs.mirror.holder' } as const;
const POLL_MS = 1000;
const TAKEN: readonly string[] = [
  'AlreadyBeingCreatedException',
  'FileAlreadyExistsException',
  'RecoveryInProgressException',
];

export interface LeaseLockOptions {
  /** A unique name of this process. */
  readonly holder: string;
  /** How long to wait for the lock. The lease of a killed process expires after a minute. */
  readonly lockWaitMs: number;
  readonly clock: Clock;
  readonly stop: AbortSignal;
  /** Receives messages for the operator. */
  readonly notify: (text: string) => void;
}

/**
 * A lock implemented as the lease on an empty file. A paused process may lose the lease, so it checks the lock before
 * it acts.
 */
export class LeaseLock {
  private readonly client: DfsClient;
  private readonly path: string;
  private readonly holder: string;
  private readonly stream: DfsOutputStream;

  private constructor(client: DfsClient, path: string, holder: string, stream: DfsOutputStream) {
    this.client = client;
    this.path = path;
    this.holder = holder;
    this.stream = stream;
  }

  /** @param subject what the lock protects, for messages */
  static async take(client: DfsClient, path: string, subject: string, options: LeaseLockOptions): Promise<LeaseLock> {
    const { holder, clock, stop } = options;
    const untilMs = clock.monotonicMs() + options.lockWaitMs;
    await client.mkdirs(parentOf(parentOf(path)), 0o755);
    await client.mkdirs(parentOf(path), 0o700);
    for (let isFirst = true; ; isFirst = false) {
      const stream = await openForWriting(client, path);
      if (stream !== undefined) {
        await client.attributes.setXAttr(path, { ...HOLDER, value: Buffer.from(holder) });
        return new LeaseLock(client, path, holder, stream);
      }
      const text = `${subject} is locked by ${await holderOf(client, path)}`;
      if (clock.monotonicMs() >= untilMs)
        throw new MirrorRefused(
          `${text}. Stop that process first. If it is dead, its lease on ${path} expires within a minute`,
        );
      if (isFirst) options.notify(`${text}. Waiting for it`);
      await pause(clock, POLL_MS, stop);
      stop.throwIfAborted();
    }
  }

  /** Throws MirrorRefused if another process has taken the lock. */
  async check(): Promise<void> {
    const holder = await holderOf(this.client, this.path);
    if (holder !== this.holder)
      throw new MirrorRefused(`${holder} has taken over the lock ${this.path}. Run only one mirror for a target`);
  }

  /** If the namenode is unreachable, the lease expires. */
  async release(): Promise<void> {
    try {
      await this.stream.close();
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
    }
  }
}

/** True while a process has the lock, or has been killed with it and the lease has not reached its hard limit. */
export async function isLocked(client: DfsClient, path: string): Promise<boolean> {
  return (await client.getFileInfo(path)) !== undefined && !(await client.isFileClosed(path));
}

async function openForWriting(client: DfsClient, path: string): Promise<DfsOutputStream | undefined> {
  try {
    if ((await client.getFileInfo(path)) !== undefined) return await client.append(path);
    return await client.create(path, { ecPolicyName: REPLICATION_EC_POLICY.name });
  } catch (error) {
    if (error instanceof FailureError && TAKEN.includes(error.failure.code)) return undefined;
    throw error;
  }
}

async function holderOf(client: DfsClient, path: string): Promise<string> {
  const value = (await client.attributes.xattrs(path)).find(({ name }) => name === HOLDER.name)?.value;
  return value === undefined ? 'another process' : Buffer.from(value).toString();
}
