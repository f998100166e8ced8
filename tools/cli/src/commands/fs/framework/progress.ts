import { PeriodicTask } from '@rfs/base/env';
import { escapeLine } from '@rfs/base/text';
import { humanSize } from '../../../text/index.js';
import type { FsShellContext } from './shell.js';

const REDRAW_MS = 100;
/** The displayed rate is the average over about this many ms. */
const RATE_WINDOW_MS = 3000;
const BAR_CELLS = 20;

/** The progress of one file. */
export interface FileProgressBar {
  advance(bytes: number): void;
  end(isComplete: boolean): void;
}

class Transfer implements FileProgressBar {
  readonly name: string;
  readonly totalBytes: number | undefined;
  doneBytes = 0;
  readonly end: (isComplete: boolean) => void;

  constructor(name: string, totalBytes: number | undefined, end: (isComplete: boolean) => void) {
    this.name = name;
    this.totalBytes = totalBytes;
    this.end = end;
  }

  advance(bytes: number): void {
    this.doneBytes += bytes;
  }
}

/** Counts the paths and bytes of a command. In a terminal, it shows them on one line, which disappears at the end. */
export class ProgressDisplay {
  /** The paths that have been processed. */
  pathCount = 0;
  private readonly shell: FsShellContext;
  private readonly running: Transfer[] = [];
  private samples: { atMs: number; bytes: number }[] = [];
  private finishedBytes = 0;
  private finishedCount = 0;
  private readonly startedMs: number;
  private redraws: PeriodicTask | undefined;
  private wasDrawn = false;

  constructor(shell: FsShellContext) {
    this.shell = shell;
    this.startedMs = shell.clock.monotonicMs();
  }

  /** `12 paths` */
  get paths(): string {
    return counted(this.pathCount, 'path');
  }

  show(): void {
    const { out, err, clock } = this.shell;
    if (out.isTerminal && err.isTerminal) this.redraws = new PeriodicTask(clock, REDRAW_MS, () => this.draw()).start();
  }

  hide(): void {
    this.redraws?.stop();
    if (this.wasDrawn) this.shell.status.erase();
  }

  startFile(name: string, totalBytes: number | undefined): FileProgressBar {
    const bar = new Transfer(name, totalBytes, (isComplete) => {
      this.running.splice(this.running.indexOf(bar), 1);
      if (!isComplete) return;
      this.finishedBytes += bar.doneBytes;
      this.finishedCount++;
    });
    this.running.push(bar);
    return bar;
  }

  /** Prints the number and size of the copied files, if the progress was visible. */
  summarize(): void {
    if (!this.wasDrawn || this.finishedCount === 0) return;
    const seconds = (this.shell.clock.monotonicMs() - this.startedMs) / 1000;
    const rate = humanSize(Math.round(this.finishedBytes / seconds));
    const files = counted(this.finishedCount, 'file');
    this.shell.err.line(`${files}, ${humanSize(this.finishedBytes)} in ${seconds.toFixed(1)} s (${rate}/s)`);
  }

  private draw(): void {
    const { out, err, status } = this.shell;
    this.wasDrawn = true;
    // A stream keeps its failure, and throws it again at the end of the command.
    void Promise.allSettled([out.flush(), err.flush()]);
    status.draw(this.line());
  }

  private line(): string {
    const [bar, other] = this.running;
    if (bar === undefined && this.finishedCount === 0) return this.paths;
    const { columns } = this.shell.err;
    const bytes = this.running.reduce((sum, { doneBytes }) => sum + doneBytes, this.finishedBytes);
    if (bar !== undefined && other === undefined)
      return formatCopyProgressLine(bar.name, bar.doneBytes, bar.totalBytes, this.rate(bytes), columns);
    return formatCopyProgressLine(counted(this.finishedCount, 'file'), bytes, undefined, this.rate(bytes), columns);
  }

  /** Bytes per second in the recent time, given the bytes of all files so far. */
  private rate(bytes: number): number {
    const nowMs = this.shell.clock.monotonicMs();
    this.samples.push({ atMs: nowMs, bytes });
    this.samples = this.samples.filter((sample) => sample.atMs >= nowMs - RATE_WINDOW_MS);
    const first = this.samples[0]!;
    if (nowMs - first.atMs < 1) return bytes / Math.max(0.001, (nowMs - this.startedMs) / 1000);
    return (Math.max(0, bytes - first.bytes) * 1000) / (nowMs - first.atMs);
  }
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** `name  [####....]  40%  512 M / 1.2 G  210 M/s  0:03`, shortened to the width of the terminal. */
export function formatCopyProgressLine(
  name: string,
  doneBytes: number,
  totalBytes: number | undefined,
  bytesPerSecond: number,
  columns: number,
): string {
  const rate = `${humanSize(Math.round(bytesPerSecond))}/s`;
  let figures = `${humanSize(doneBytes)}  ${rate}`;
  if (totalBytes !== undefined && totalBytes > 0) {
    const share = Math.min(1, doneBytes / totalBytes);
    const filled = Math.round(share * BAR_CELLS);
    const left = bytesPerSecond > 0 ? duration((totalBytes - doneBytes) / bytesPerSecond) : '-:--';
    const bar = '#'.repeat(filled) + '.'.repeat(BAR_CELLS - filled);
    const percent = `${Math.floor(share * 100)}%`.padStart(4);
    figures = `[${bar}] ${percent}  ${humanSize(doneBytes)} / ${humanSize(totalBytes)}  ${rate}  ${left}`;
  }
  const escaped = escapeLine(name);
  const room = columns - 1 - figures.length - 2;
  if (room < 4) return figures.slice(0, columns - 1);
  const shown = escaped.length > room ? `…${escaped.slice(escaped.length - room + 1)}` : escaped;
  return `${shown}  ${figures}`;
}

/** `1:05` or `2:01:05`. */
function duration(seconds: number): string {
  const whole = Math.max(0, Math.ceil(seconds));
  const two = (value: number): string => String(value).padStart(2, '0');
  const minutes = Math.floor(whole / 60);
  if (minutes < 60) return `${minutes}:${two(whole % 60)}`;
  return `${Math.floor(minutes / 60)}:${two(minutes % 60)}:${two(whole % 60)}`;
}
