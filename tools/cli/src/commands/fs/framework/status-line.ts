import type { Writable } from 'node:stream';
import { CLEAR_LINE, escapedText } from '../../../terminal/index.js';

const LINE_FEED = 0x0a;

/** The last line of a terminal, which shows progress. It never mixes with other output. */
export class StatusLine {
  private readonly terminal: Writable;
  private isDrawn = false;
  private isAtLineStart = true;

  constructor(terminal: Writable) {
    this.terminal = terminal;
  }

  /** Replaces the line, unless other output has left its own line unfinished. */
  draw(text: string): void {
    if (!this.isAtLineStart) return;
    this.isDrawn = true;
    this.terminal.write(escapedText([CLEAR_LINE, text]));
  }

  erase(): void {
    if (this.isDrawn) this.terminal.write(escapedText(CLEAR_LINE));
    this.isDrawn = false;
  }

  /** Must be called before other output is written to the terminal. */
  makeWayFor(output: string | Uint8Array): void {
    this.erase();
    this.isAtLineStart = output.at(-1) === (typeof output === 'string' ? '\n' : LINE_FEED);
  }
}
