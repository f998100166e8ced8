import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

/** A value that is parsed from files which an operator may replace. While they are not usable, the old value stays. */
export class ReplaceableFiles<T> {
  /** Changes its identity only when the files change. */
  value: T;
  /** Why the files were not usable at the last reload; undefined if they were. */
  problem: string | undefined;
  private readonly paths: readonly string[];
  private readonly parse: (contents: readonly Buffer[]) => T;
  private readonly checkReplacement: ((value: T) => string | undefined) | undefined;
  /** What was last parsed, successfully or not. */
  private contents: readonly Buffer[];
  /** The value of `contents` while `checkReplacement` refuses it. It may become acceptable with time. */
  private candidate: T | undefined;

  /**
   * Reads the files. Throws the error of the file system or of `parse`.
   * @param checkReplacement returns why a value must not replace the old one
   */
  constructor(
    paths: readonly string[],
    parse: (contents: readonly Buffer[]) => T,
    checkReplacement?: (value: T) => string | undefined,
  ) {
    this.paths = paths;
    this.parse = parse;
    this.checkReplacement = checkReplacement;
    this.contents = paths.map((path) => readFileSync(path));
    this.value = parse(this.contents);
  }

  /** Reads the files again. Never rejects. */
  reload(): Promise<void> {
    return Promise.all(this.paths.map((path) => readFile(path))).then(
      (contents) => this.onRead(contents),
      (error) => this.onUnreadable(error),
    );
  }

  /** Like `reload`, on this thread. */
  reloadSync(): void {
    try {
      this.onRead(this.paths.map((path) => readFileSync(path)));
    } catch (error) {
      this.onUnreadable(error as Error);
    }
  }

  private onRead(contents: readonly Buffer[]): void {
    try {
      if (!contents.every((bytes, i) => this.contents[i]?.equals(bytes))) {
        this.contents = contents;
        this.candidate = undefined;
        this.candidate = this.parse(contents);
      }
      if (this.candidate === undefined) return;
      this.problem = this.checkReplacement?.(this.candidate);
      if (this.problem !== undefined) return;
      this.value = this.candidate;
      this.candidate = undefined;
    } catch (error) {
      this.problem = (error as Error).message;
    }
  }

  private onUnreadable({ message }: Error): void {
    this.contents = [];
    this.problem = message;
  }
}
