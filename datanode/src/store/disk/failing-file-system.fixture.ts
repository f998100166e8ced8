import fs from 'node:fs';
import type { BlockFile, FileSystem } from './file-system.js';
import { realFileSystem } from './node-files.fixture.js';

/** ENOSPC affects only the operations that may need space. The other errors affect all operations. */
export type InjectedDiskFault = 'EMFILE' | 'EIO' | 'ENOSPC';

/**
 * The real disk, but one operation fails, or all operations from a certain one on. `failAt` says which. Nothing is really
 * synced, because that would take most of a test's time.
 */
export class FailingFileSystem {
  private left = Number.POSITIVE_INFINITY;
  private forGood = false;
  private fault: InjectedDiskFault = 'EMFILE';
  private failures = 0;

  /**
   * Lets `count` operations succeed and the next one fail; with `forGood`, all later ones too. A killed process leaves
   * the disk in such a state.
   */
  failAt(count: number, forGood: boolean, fault: InjectedDiskFault = 'EMFILE'): void {
    this.left = count;
    this.forGood = forGood;
    this.fault = fault;
    this.failures = 0;
  }

  /** Makes all operations work again. Returns whether one has failed. */
  mend(): boolean {
    this.left = Number.POSITIVE_INFINITY;
    return this.failures > 0;
  }

  readonly files: FileSystem = {
    ...realFileSystem,
    open: async (path, mode) => this.failing(await this.guarded(realFileSystem.open, mode === 'create')(path, mode)),
    makeDirectory: (path) =>
      this.guarded(async () => void fs.mkdirSync(path, { recursive: true }), !fs.existsSync(path))(),
    rename: this.guarded(realFileSystem.rename, true),
    link: this.guarded(realFileSystem.link, true),
    replace: this.guarded(async (path, content) => fs.writeFileSync(path, content), true),
    syncDirectory: this.guarded(async () => undefined, true),
    remove: this.guarded(realFileSystem.remove),
    readAll: this.guarded(realFileSystem.readAll),
    sizeBytes: this.guarded(realFileSystem.sizeBytes),
    stats: this.guarded(realFileSystem.stats),
    fileId: this.guarded(realFileSystem.fileId),
    linkCount: this.guarded(realFileSystem.linkCount),
    isSticky: this.guarded(realFileSystem.isSticky),
    setSticky: this.guarded(realFileSystem.setSticky),
  };

  /** Counts an operation, and returns its error. */
  private nextError(needsSpace: boolean): Error | null {
    if (this.fault === 'ENOSPC' && !needsSpace) return null;
    if (this.left-- > 0 || (this.failures > 0 && !this.forGood)) return null;
    this.failures++;
    return Object.assign(new Error(`${this.fault}: injected by the test`), { code: this.fault });
  }

  private guarded<Args extends unknown[], T>(operation: (...args: Args) => Promise<T>, needsSpace = false) {
    return (...args: Args): Promise<T> => {
      const error = this.nextError(needsSpace);
      return error === null ? operation(...args) : Promise.reject(error);
    };
  }

  private failing(file: BlockFile): BlockFile {
    return {
      descriptor: file.descriptor,
      idle: () => file.idle(),
      read: (into, position, done) => {
        const error = this.nextError(false);
        if (error === null) file.read(into, position, done);
        else done(error, 0);
      },
      readCached: (into, position) => file.readCached(into, position),
      advise: (...advice) => file.advise(...advice),
      write: (pieces, position, done, next) => {
        const error = this.nextError(true);
        if (error !== null) return done(error);
        const second = next && this.nextError(true);
        if (second) file.write(pieces, position, () => done(second));
        else file.write(pieces, position, done, next);
      },
      sync: (done) => void setImmediate(done, this.nextError(true)),
      truncate: this.guarded((lengthBytes) => file.truncate(lengthBytes)),
      sizeBytes: this.guarded(() => file.sizeBytes()),
      // A descriptor is released even if closing it fails.
      close: () => file.close().then(this.guarded(async () => undefined)),
    };
  }
}
