import { type FileHandle, mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Logger } from './logger.js';

/** How many characters are kept in memory while they cannot be written. */
const MAX_KEPT = 64 * 1024 * 1024;

export interface RollingFileAppenderOptions {
  readonly path: string;
  /** A file of this size is renamed to `path.1`, and a new one begins. */
  readonly maxBytes: number;
  /** How many full files are kept: `path.1` is the newest. */
  readonly oldFiles: number;
  /** Gets the errors of the file. */
  readonly logger: Logger;
}

/**
 * An asynchronous log appender with rotation: `write` never waits and never fails. While the disk is hung or full,
 * lines are buffered up to a limit, and then dropped and counted.
 */
export class RollingFileAppender {
  /** The number of lines that could not be written. */
  lost = 0;
  private readonly options: RollingFileAppenderOptions;
  private file: FileHandle;
  private sizeBytes: number;
  private lines: string[] = [];
  /** Characters in `lines` and in the write that is under way. */
  private kept = 0;
  private writing: Promise<void> | undefined;
  private failed = false;

  private constructor(options: RollingFileAppenderOptions, file: FileHandle, sizeBytes: number) {
    this.options = options;
    this.file = file;
    this.sizeBytes = sizeBytes;
  }

  /** Opens the file for appending, and makes its directory. Rejects when that is not possible. */
  static async open(options: RollingFileAppenderOptions): Promise<RollingFileAppender> {
    await mkdir(dirname(options.path), { recursive: true });
    const file = await open(options.path, 'a', 0o640);
    return new RollingFileAppender(options, file, (await file.stat()).size);
  }

  /** Adds a line, which must end in a line feed. The lines of one event-loop iteration are written together. */
  write(line: string): void {
    if (this.kept + line.length > MAX_KEPT) {
      this.lost++;
      return;
    }
    this.kept += line.length;
    this.lines.push(line);
    this.writing ??= this.writeAll();
  }

  /** Writes what is left and closes the file. */
  async close(): Promise<void> {
    await this.writing;
    await this.file.close();
  }

  private async writeAll(): Promise<void> {
    // Lets the remaining synchronous code add its lines.
    await null;
    while (this.lines.length > 0) {
      const { lines } = this;
      this.lines = [];
      const text = lines.join('');
      const bytes = Buffer.from(text);
      let written = false;
      try {
        await this.file.appendFile(bytes);
        written = true;
        this.sizeBytes += bytes.length;
        if (this.sizeBytes >= this.options.maxBytes) await this.roll();
        this.failed = false;
      } catch (error) {
        if (!written) this.lost += lines.length;
        this.reportError(error);
      }
      this.kept -= text.length;
    }
    this.writing = undefined;
  }

  /** Moves each full file one number up, and begins a new file. The oldest file is replaced. */
  private async roll(): Promise<void> {
    const { path, oldFiles } = this.options;
    for (let number = oldFiles; number > 0; number--) {
      const from = number === 1 ? path : `${path}.${number - 1}`;
      await rename(from, `${path}.${number}`).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT') throw error;
      });
    }
    if (oldFiles === 0) await rm(path, { force: true });
    const next = await open(path, 'a', 0o640);
    const last = this.file;
    this.file = next;
    this.sizeBytes = (await next.stat()).size;
    await last.close();
  }

  /** Logs only the first of consecutive errors. */
  private reportError(error: unknown): void {
    if (!this.failed) this.options.logger.error('a log file cannot be written', { file: this.options.path, error });
    this.failed = true;
  }
}
