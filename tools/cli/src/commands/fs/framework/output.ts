import type { Writable } from 'node:stream';
import { escapedText, isBrokenPipe, plainText, type TerminalText } from '../../../terminal/index.js';
import { OutputClosed } from './errors.js';
import type { StatusLine } from './status-line.js';

/** This much text is collected before it is written at once. */
const BUFFER_CHARACTERS = 32 * 1024;

/** Standard output or standard error. Lines are collected. Writing bytes waits until the system has accepted them. */
export class ShellOutputStream {
  private readonly stream: Writable;
  private readonly status: StatusLine;
  private pending: string[] = [];
  private pendingLength = 0;
  private failure: Error | undefined;

  constructor(stream: Writable, status: StatusLine) {
    this.stream = stream;
    this.status = status;
    stream.on('error', (error) => {
      this.failure ??= failureOf(error);
    });
  }

  /** True if the stream is a terminal. */
  get isTerminal(): boolean {
    return (this.stream as { isTTY?: boolean }).isTTY === true;
  }

  /** The width of the terminal; 80 for other streams. */
  get columns(): number {
    return (this.stream as { columns?: number }).columns || 80;
  }

  /** Writes a line, which may contain names. */
  line(text: string): void {
    this.text(`${text}\n`);
  }

  text(text: TerminalText): void {
    const shown = this.isTerminal ? escapedText(text) : plainText(text);
    this.pending.push(shown);
    this.pendingLength += shown.length;
  }

  /** Writes the collected text if there is enough of it. Must be called between items. */
  async settle(): Promise<void> {
    if (this.pendingLength >= BUFFER_CHARACTERS) await this.flush();
  }

  /** Writes all collected text, and waits until the system has accepted it. */
  async flush(): Promise<void> {
    if (this.pending.length === 0) {
      if (this.failure !== undefined) throw this.failure;
      return;
    }
    const text = this.pending.join('');
    this.pending = [];
    this.pendingLength = 0;
    await this.send(text);
  }

  /** Writes `chunk` after all collected text. It may be reused afterwards. */
  async bytes(chunk: Uint8Array): Promise<void> {
    await this.flush();
    await this.send(chunk);
  }

  private send(chunk: string | Uint8Array): Promise<void> {
    if (this.failure !== undefined) return Promise.reject(this.failure);
    if (this.isTerminal) this.status.makeWayFor(chunk);
    return new Promise((resolve, reject) => {
      this.stream.write(chunk, (error) => {
        if (error) {
          // The write callback runs before the stream's `error` event.
          this.failure ??= failureOf(error);
          reject(this.failure);
        } else resolve();
      });
    });
  }
}

function failureOf(error: Error): Error {
  return isBrokenPipe(error) ? new OutputClosed('the output pipe is closed') : error;
}
