import { type Clock, pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import { refusalError } from '@rfs/protocol/exceptions';

/** This file is open for writing while a balancer runs, of rfs or of Apache (Balancer.BALANCER_ID_PATH). */
const ID_PATH = '/system/balancer.id';
/** The smallest block size that namenodes allow. Datanodes reserve space for a block that is being written. */
const BLOCK_BYTES = 1024 * 1024;
/** If a balancer was killed, datanodes recover its file within a few heartbeats. */
const RECOVERY_TIMEOUT_MS = 60_000;
const RECOVERY_POLL_MS = 500;

/** A lock in the filesystem that prevents a second balancer. */
export class BalancerLock {
  private readonly files: DfsClient;
  private readonly stream: DfsOutputStream;

  private constructor(files: DfsClient, stream: DfsOutputStream) {
    this.files = files;
    this.stream = stream;
  }

  /**
   * Takes the lock (NameNodeConnector.checkAndMarkRunning). A file that is being written cannot be opened for
   * appending. If an old balancer has left the file behind, appending succeeds once its lease has expired and its last
   * block is recovered, so this method waits for it. HDFS's balancer exits instead. Throws FailureError.
   */
  static async take(files: DfsClient, hostName: string, clock: Clock): Promise<BalancerLock> {
    try {
      if ((await files.getFileInfo(ID_PATH)) !== undefined) {
        await closeLeftover(files, clock);
        await files.delete(ID_PATH, true);
      }
      const stream = await files.create(ID_PATH, { blockSizeBytes: BLOCK_BYTES });
      await stream.write(new TextEncoder().encode(hostName));
      await stream.hflush();
      return new BalancerLock(files, stream);
    } catch (error) {
      const isTaken = error instanceof FailureError && TAKEN.has(error.failure.code);
      if (!isTaken) throw error;
      throw refusalError('IOException', 'Another Balancer is running.');
    }
  }

  /**
   * Releases the lock. Returns the reason if that fails, otherwise undefined. If the lock is not released, the next
   * balancer must wait until the lease has expired.
   */
  async release(): Promise<string | undefined> {
    this.stream.abort();
    try {
      await this.files.delete(ID_PATH, true);
      return undefined;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return `Failed to delete ${ID_PATH}: ${error.message}`;
    }
  }
}

async function closeLeftover(files: DfsClient, clock: Clock): Promise<void> {
  const untilMs = clock.monotonicMs() + RECOVERY_TIMEOUT_MS;
  for (;;) {
    try {
      const left = await files.append(ID_PATH);
      await left.close();
      return;
    } catch (error) {
      const recovering = error instanceof FailureError && error.failure.code === 'RecoveryInProgressException';
      if (!recovering || clock.monotonicMs() >= untilMs) throw error;
    }
    await pause(clock, RECOVERY_POLL_MS);
  }
}

/** The error codes that mean another balancer holds the lock. The second one means that it won a race for the lock. */
const TAKEN: ReadonlySet<string> = new Set(['AlreadyBeingCreatedException', 'FileAlreadyExistsException']);
