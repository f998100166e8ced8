import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import { until } from '../cluster/index.js';
import { assertExpectedFileBytes, expectedFileBytes, SoakFault } from './content.js';
import type { SoakWebHdfsClient } from './webhdfs-client.js';

/** Even when several daemons are down, one of them is back before this time. */
export const SOAK_OPERATION_TIMEOUT_MS = 150_000;

/** A file under test. After a failure its length is only known to be between the acknowledged and the sent bytes. */
export class SoakTestFile {
  path: string;
  /** The previous name, while it is unknown whether a rename succeeded. */
  private oldPath: string | undefined;
  private readonly number: number;
  private readonly client: DfsClient;
  private readonly web: SoakWebHdfsClient;
  /** At least this many bytes must be there. */
  ackedBytes = 0;
  private sentBytes = 0;
  /** Number of truncations. A reader that began before a truncation may find fewer bytes. */
  private cuts = 0;
  isRemoved = false;
  private names = 0;

  constructor(number: number, client: DfsClient, web: SoakWebHdfsClient) {
    this.number = number;
    this.path = `/soak/${number}`;
    this.client = client;
    this.web = web;
  }

  /** Creates the file or appends to it, in pieces. Some of them are flushed. */
  async write(how: 'create' | 'append', pieces: readonly number[]): Promise<void> {
    const out =
      how === 'create'
        ? await this.client.create(this.path, { blockSizeBytes: 1024 * 1024 })
        : await this.client.append(this.path);
    for (const length of pieces) {
      const from = this.sentBytes;
      this.sentBytes += length;
      for (const piece of expectedFileBytes(this.number, from, this.sentBytes)) await out.write(piece);
      if (length % 2 === 0) {
        await out.hflush();
        this.ackedBytes = this.sentBytes;
      }
    }
    await out.close();
    this.ackedBytes = this.sentBytes;
  }

  /** Does the same over WebHDFS. */
  async writeOverWeb(how: 'create' | 'append', lengthBytes: number): Promise<void> {
    const from = this.sentBytes;
    this.sentBytes += lengthBytes;
    const body = Buffer.alloc(lengthBytes);
    let at = 0;
    for (const piece of expectedFileBytes(this.number, from, this.sentBytes)) at += piece.copy(body, at);
    if (how === 'create') await this.web.write('PUT', this.path, 'op=CREATE&blocksize=1048576', body);
    else await this.web.write('POST', this.path, 'op=APPEND', body);
    // This client has not seen the change yet, so a namenode that stood still until now could give it an older state.
    await this.client.msync();
    this.ackedBytes = this.sentBytes;
  }

  async truncate(lengthBytes: number): Promise<void> {
    this.cuts++;
    this.ackedBytes = lengthBytes;
    if (!(await this.client.truncate(this.path, lengthBytes))) await this.closed();
    this.sentBytes = lengthBytes;
  }

  async remove(): Promise<void> {
    this.isRemoved = true;
    await this.client.delete(this.path, false);
  }

  async rename(): Promise<void> {
    const from = this.path;
    this.oldPath = from;
    this.path = `/soak/${this.number}.${++this.names}`;
    if (!(await this.client.rename(from, this.path))) throw new SoakFault(`${from} cannot be renamed`);
    this.oldPath = undefined;
  }

  /** After a failure: recovers the lease, so that the file is closed, and finds out its length. */
  async settle(): Promise<void> {
    if (this.isRemoved) return;
    let status: FileStatus | undefined;
    await until(`${this.path} can be closed`, () => this.canBeClosed(), SOAK_OPERATION_TIMEOUT_MS);
    await until(`${this.path} tells its length`, async () => {
      status = await this.client.getFileInfo(this.path).catch(() => undefined);
      return status !== undefined || this.isRemoved;
    });
    if (status === undefined) return;
    const { lengthBytes } = status;
    if (lengthBytes < this.ackedBytes || lengthBytes > this.sentBytes) {
      throw new SoakFault(`${this.path} has ${lengthBytes} bytes, not ${this.ackedBytes} to ${this.sentBytes}`);
    }
    this.ackedBytes = lengthBytes;
    this.sentBytes = lengthBytes;
  }

  /** Reads from `offset` to the end and compares each byte, whatever happens to the file during that time. */
  async check(offset: number, overWeb: boolean): Promise<number> {
    const { cuts, ackedBytes } = this;
    let at = offset;
    const pieces = overWeb ? this.web.read(this.path, offset) : (await this.client.open(this.path)).stream(offset);
    for await (const piece of pieces) {
      assertExpectedFileBytes(this.path, this.number, at, piece);
      at += piece.length;
    }
    if (at < ackedBytes && this.cuts === cuts && !this.isRemoved) {
      throw new SoakFault(`${this.path} ended at ${at}, ${ackedBytes} bytes were acknowledged`);
    }
    return at - offset;
  }

  /** Also finds out the current name of the file, or that it was never created. */
  private async canBeClosed(): Promise<boolean> {
    try {
      if ((await this.client.getFileInfo(this.path)) !== undefined) return await this.client.recoverLease(this.path);
    } catch {
      return false;
    }
    if (this.oldPath !== undefined) {
      this.path = this.oldPath;
      this.oldPath = undefined;
      return false;
    }
    if (this.ackedBytes > 0) throw new SoakFault(`${this.path} is gone`);
    this.isRemoved = true;
    return true;
  }

  private closed(): Promise<void> {
    return until(`${this.path} is truncated`, () => this.client.isFileClosed(this.path), SOAK_OPERATION_TIMEOUT_MS);
  }
}
