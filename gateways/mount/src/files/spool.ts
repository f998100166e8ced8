import { type FileHandle, lstat, mkdir, open, readdir, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { catchFileNotFound, diskSpace, hasErrorCode } from '@rfs/base/disk';
import type { Random } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import { ErrnoError } from '../fuse/index.js';

const KEPT_PREFIX = 'kept-';
const PIECE_BYTES = 1024 * 1024;
/** Other programs use the disk too, so free space is measured again after this fraction of it has been reserved. */
const UNMEASURED_SHARE = 1 / 1000;

export interface SpoolOptions {
  /** A local directory. Several mounts of one user may share it. */
  readonly directory: string;
  /**
   * The limit for all spooled files, including those saved after failed uploads. With Infinity, the disk is the limit.
   */
  readonly capacityBytes: number;
  /** The size limit for one spooled file. May be Infinity. */
  readonly maxFileBytes: number;
}

/** An upload has failed with the error `cause`. The message says what became of the written bytes. */
export class UploadFailedError extends Error {}

/**
 * The local temporary files that hold content while programs modify it. The files are unlinked, so a killed mount
 * leaves none behind.
 */
export class Spool {
  readonly options: SpoolOptions;
  /** The number of failed uploads since the mount started. */
  failedUploads = 0;
  /** The reserved bytes of each file that has any. */
  private readonly reserved = new Map<SpoolFile, number>();
  private readonly random: Random;
  /** The bytes that may be reserved before free space is measured again. */
  private budgetBytes = 0;

  constructor(options: SpoolOptions, random: Random) {
    this.options = options;
    this.random = random;
  }

  /** Makes the directory. Throws StartRefused unless only this user can change it. */
  async prepare(): Promise<void> {
    const { directory } = this.options;
    const refuse = (reason: string): never => {
      throw new StartRefused(`cannot spool in ${directory}: ${reason}. Specify another directory with --spool-dir`);
    };
    await mkdir(directory, { recursive: true, mode: 0o700 }).catch((error: Error) => refuse(error.message));
    const found = await lstat(directory);
    if (!found.isDirectory() || found.uid !== process.getuid?.() || (found.mode & 0o022) !== 0)
      refuse('it must be owned by this user and not writable by others');
  }

  /** Reserves space for a file of this length. Returns EFBIG or ENOSPC if there is none. */
  async reserve(file: SpoolFile, lengthBytes: number): Promise<ErrnoError | undefined> {
    const { directory, maxFileBytes } = this.options;
    const moreBytes = lengthBytes - (this.reserved.get(file) ?? 0);
    if (moreBytes <= 0) return undefined;
    if (lengthBytes > maxFileBytes)
      return new ErrnoError('EFBIG', `${lengthBytes} bytes must be spooled. Raise --spool-file-size`);
    if (moreBytes > this.budgetBytes) {
      const { freeBytes, diskBytes } = await this.measure().catch(spoolError);
      if (moreBytes > freeBytes) {
        const remedy = `Free space in ${directory}, delete its files ${KEPT_PREFIX}*, or raise --spool-size`;
        const reason = `the spool has no room for a file of ${lengthBytes} bytes. ${remedy}`;
        return new ErrnoError(lengthBytes > diskBytes ? 'EFBIG' : 'ENOSPC', reason);
      }
      this.budgetBytes = Math.max(moreBytes, freeBytes * UNMEASURED_SHARE);
    }
    this.budgetBytes -= moreBytes;
    this.reserved.set(file, lengthBytes);
    return undefined;
  }

  /** Reduces the reservation of a file to this length. */
  release(file: SpoolFile, lengthBytes: number): void {
    if (lengthBytes === 0) this.reserved.delete(file);
    else if (lengthBytes < (this.reserved.get(file) ?? 0)) this.reserved.set(file, lengthBytes);
  }

  /** Opens a new file without a name. */
  async openUnnamed(): Promise<FileHandle> {
    const { path, handle } = await this.create('');
    await unlink(path);
    return handle;
  }

  /**
   * Counts a failed upload, and moves its bytes to a file with a name.
   * @param file undefined if the bytes have outgrown the spool
   */
  async keep(file: SpoolFile | undefined, fileId: number, cause: unknown): Promise<UploadFailedError> {
    const count = `Failed uploads since the start: ${++this.failedUploads}`;
    const move = async (from: SpoolFile): Promise<string> => {
      const { path, handle } = await this.create(`${KEPT_PREFIX}${fileId}-`);
      await from.moveTo(handle).finally(() => handle.close());
      return `are kept in ${path}`;
    };
    const outcome = await (file && move(file).catch((error: Error) => `could not be kept: ${error.message}`));
    this.budgetBytes = 0;
    return new UploadFailedError(`The written bytes ${outcome ?? 'were too many to keep'}. ${count}`, { cause });
  }

  private async create(prefix: string): Promise<{ path: string; handle: FileHandle }> {
    const path = join(this.options.directory, prefix + Buffer.from(this.random.bytes(8)).toString('hex'));
    // Recreates the spool directory if the system has cleaned up its temporary directories.
    await this.prepare();
    return { path, handle: await open(path, 'wx+', 0o600) };
  }

  /** Measures the spool's space. `freeBytes` is the amount that can still be reserved. */
  private async measure(): Promise<{ freeBytes: number; diskBytes: number }> {
    const { directory, capacityBytes } = this.options;
    await this.prepare();
    const names = (await readdir(directory)).filter((name) => name.startsWith(KEPT_PREFIX));
    const kept = await Promise.all(names.map((name) => catchFileNotFound(lstat(join(directory, name)), undefined)));
    const allocated = await Promise.all([...this.reserved.keys()].map((file) => file.allocatedBytes()));
    const { availableBytes, totalBytes } = await diskSpace(directory);
    const limitBytes = Math.min(
      capacityBytes - sum(kept.map((file) => file?.size ?? 0)),
      availableBytes + sum(allocated),
    );
    return { freeBytes: limitBytes - sum([...this.reserved.values()]), diskBytes: totalBytes };
  }
}

/** One file of the spool. It is opened at its first use. Its holes count as used space. Only one change may run at a time. */
export class SpoolFile {
  lengthBytes = 0;
  private readonly spool: Spool;
  private handle: FileHandle | undefined;

  constructor(spool: Spool) {
    this.spool = spool;
  }

  /** Like `Spool.reserve`. Callers reserve before they write. */
  reserve(lengthBytes: number): Promise<ErrnoError | undefined> {
    return this.spool.reserve(this, lengthBytes);
  }

  /** The space that the file takes on the disk. */
  async allocatedBytes(): Promise<number> {
    return ((await this.handle?.stat())?.blocks ?? 0) * 512;
  }

  /** Returns the filled part of `buffer`, which is all of it except at the end of the file. */
  async read(offset: number, buffer: Uint8Array): Promise<Uint8Array> {
    const into = buffer.subarray(0, Math.max(0, this.lengthBytes - offset));
    const { bytesRead } = await this.use((handle) => handle.read(into, 0, into.length, offset));
    if (bytesRead < into.length) throw new ErrnoError('EIO', 'the disk of the spool has returned too few bytes');
    return into;
  }

  /** Each piece is valid until the next one is requested. */
  async *pieces(): AsyncGenerator<Uint8Array, void> {
    const buffer = Buffer.allocUnsafe(Math.min(PIECE_BYTES, this.lengthBytes));
    for (let at = 0; at < this.lengthBytes; at += buffer.length) yield this.read(at, buffer);
  }

  async write(offset: number, bytes: Uint8Array): Promise<void> {
    if (bytes.length === 0) return this.resize(Math.max(this.lengthBytes, offset));
    await this.use((handle) => writeAll(handle, offset, bytes));
    this.lengthBytes = Math.max(this.lengthBytes, offset + bytes.length);
  }

  async resize(lengthBytes: number): Promise<void> {
    await this.use((handle) => handle.truncate(lengthBytes));
    if (lengthBytes < this.lengthBytes) this.spool.release(this, lengthBytes);
    this.lengthBytes = lengthBytes;
  }

  /**
   * Moves the bytes to another file, and syncs it. Bytes are moved from the end first, so the move also works on a full
   * disk.
   */
  async moveTo(target: FileHandle): Promise<void> {
    while (this.lengthBytes > 0) {
      const at = Math.max(0, this.lengthBytes - PIECE_BYTES);
      const piece = await this.read(at, Buffer.allocUnsafe(PIECE_BYTES));
      await this.resize(at);
      await writeAll(target, at, piece);
    }
    await target.sync();
  }

  /** Empties the file, and frees its space except for `reservedBytes`. */
  async clear(reservedBytes = 0): Promise<void> {
    const { handle } = this;
    this.handle = undefined;
    this.lengthBytes = 0;
    this.spool.release(this, reservedBytes);
    await handle?.close();
  }

  private async use<T>(call: (handle: FileHandle) => Promise<T>): Promise<T> {
    this.handle ??= await this.spool.openUnnamed().catch(spoolError);
    return call(this.handle).catch(spoolError);
  }
}

async function writeAll(handle: FileHandle, offset: number, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;)
    at += (await handle.write(bytes, at, bytes.length - at, offset + at)).bytesWritten;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

function spoolError(error: Error): never {
  const isFull = hasErrorCode(error, 'ENOSPC') || hasErrorCode(error, 'EDQUOT');
  throw new ErrnoError(isFull ? 'ENOSPC' : 'EIO', `the disk of the spool: ${error.message}`);
}
