import assert from 'node:assert/strict';
import type { Random } from '@rfs/base/env';

/** The directory with the files, which is a bucket and the root of both mounts. */
export const SHARED_FILES_DIRECTORY = '/shared';

/** An operation has reported a failure. The message is its error code. */
export class OperationFailedError extends Error {}

/** One step of an operation. Other operations and faults run between the steps. */
export interface FileOperationStep {
  readonly name: string;
  /** Throws Refused if the program gets an error. */
  readonly run: () => Promise<unknown>;
  /** The content in the cluster after a success, given the content before. By default it stays. */
  readonly effect?: (before: string) => string;
  /** Whether a failure may leave this content. It may always leave the content before, and the whole effect. */
  readonly mayLeave?: (before: string, after: string) => boolean;
  /** The effect keeps the bytes that the file has. */
  readonly isAppend?: boolean;
}

/** What is known of one file. */
export class SharedFileModel {
  readonly name: string;
  readonly path: string;
  /** Every content that the cluster has had, with the name of the mount or client that made it. */
  readonly history: { readonly content: string; readonly origin: string; readonly isAppend: boolean }[] = [];
  /** By mount: the content that a program there has written and not yet published, and the length of the history at its open. */
  readonly unpublished = new Map<string, { readonly content: string; readonly since: number }>();
  /** By mount: how many writes programs there have begun. */
  readonly writes = new Map<string, number>();

  constructor(name: string) {
    this.name = name;
    this.path = `${SHARED_FILES_DIRECTORY}/${name}`;
  }

  get content(): string {
    return this.history.at(-1)?.content ?? '';
  }

  /** True if the file was changed elsewhere than at `origin` since the history had this length. */
  hasForeignChange(origin: string, since: number): boolean {
    return this.history.slice(since).some((version) => version.origin !== origin);
  }

  /** The content at a time, and what appends have made of it. */
  withAppends(since: number): string[] {
    const later = this.history.slice(since);
    const end = later.findIndex(({ isAppend }) => !isAppend);
    return this.history.slice(since - 1, since + (end < 0 ? later.length : end)).map(({ content }) => content);
  }

  /** Checks the content that the cluster has after a step, and records it. */
  record(step: FileOperationStep, origin: string, hasSucceeded: boolean, after: string): void {
    const before = this.content;
    const expected = step.effect?.(before) ?? before;
    const isAllowed = after === expected || (!hasSucceeded && (after === before || step.mayLeave?.(before, after)));
    assert.ok(
      isAllowed,
      `${this.name} had ${summarizeLineRuns(before)}, should have ${summarizeLineRuns(expected)}, and has ${summarizeLineRuns(after)}`,
    );
    if (after !== before) this.history.push({ content: after, origin, isAppend: step.isAppend ?? false });
  }
}

let texts = 0;

/** Lines with a number that no other text has. Some texts have several blocks. */
export function generateUniqueLines(random: Random, maxLines = 20_000): string {
  return `${`${++texts}`.padStart(7)}\n`.repeat(2 + random.below(maxLines));
}

/** A content as runs of equal lines: `3 x 17, 5 x 18`. */
export function summarizeLineRuns(content: string): string {
  const runs = [...content.matchAll(/([^\n]*\n|[^\n]+$)\1*/g)].map(
    ([run, line = '']) => `${run.length / line.length} x ${line.trim()}`,
  );
  return `[${runs.slice(0, 12).join(', ')}]`;
}
