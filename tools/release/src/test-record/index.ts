import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ReleaseError, run } from '../project.js';

const RECORD = 'tools/testing/results.jsonl';
/** The number of runs that the refusal of a release names. */
const MAX_NAMED_RUNS = 10;

/** `forbidden`: the machine does not permit the run, such as a mount without /dev/fuse. */
export const RESULTS = ['passed', 'failed', 'forbidden'] as const;

/** One line of the record. */
interface Entry {
  readonly run: string;
  readonly result: (typeof RESULTS)[number];
  readonly commit: string;
  readonly fingerprint: string;
  /** The tests that needed a retry, or the reason why the run failed or was forbidden. */
  readonly notes: readonly string[];
}

const isCode = (path: string): boolean => path !== RECORD && !path.startsWith('docs/') && !path.endsWith('.md');

/**
 * The committed results of `npm run test:all` (docs/guides/development/testing.md). The file is only appended to, so
 * concurrent runs need no lock, and a later pass does not erase a failure.
 */
export class TestRecord {
  private readonly root: string;

  /** @param root the directory of the clone */
  constructor(root: string) {
    this.root = root;
  }

  /**
   * A hash of all tracked files except documents and the record, or undefined if such a file is modified or untracked.
   * It does not depend on the history, so it is the same in a shallow clone and after a rebase.
   */
  fingerprint(): string | undefined {
    const changes = this.git('status', '--porcelain', '-z', '--no-renames', '--untracked-files=all');
    if (changes.split('\0').some((line) => line !== '' && isCode(line.slice('XY '.length)))) return undefined;
    const files = this.git('ls-tree', '-r', '-z', 'HEAD').split('\0');
    const code = files.filter((line) => isCode(line.slice(line.indexOf('\t') + 1)));
    return createHash('sha256').update(code.join('\0')).digest('hex').slice(0, 16);
  }

  /** Appends a result. Throws if the code no longer has the fingerprint that it had when the run started. */
  add({ run, result, fingerprint, notes }: Omit<Entry, 'commit'>): void {
    if (this.fingerprint() !== fingerprint)
      throw new ReleaseError('The code changed while the tests ran. See "git status", and run them again.');
    const entry: Entry = { run, result, commit: this.git('rev-parse', 'HEAD').trim(), fingerprint, notes };
    appendFileSync(join(this.root, RECORD), `${JSON.stringify(entry)}\n`);
  }

  /** The runs that have passed on the current code. */
  passed(): string[] {
    return [...this.attempts()].filter(([, entries]) => verdict(entries)?.result === 'passed').map(([name]) => name);
  }

  /** Describes the state of `runs` on the current code: retries, failures, forbidden runs, and the totals. */
  summary(runs: readonly string[]): string[] {
    const attempts = this.attempts();
    const lines: string[] = [];
    const counts = { passed: 0, failed: 0, forbidden: 0, 'not run': 0 };
    for (const name of runs) {
      const entries = attempts.get(name) ?? [];
      const last = verdict(entries);
      counts[last?.result ?? 'not run']++;
      if (last === undefined) continue;
      const earlier = entries.filter((entry) => entry !== last && entry.result !== 'forbidden');
      const notes = [...(last.result === 'passed' ? earlier : []), last].flatMap((entry) => entry.notes).join('; ');
      if (last.result !== 'passed') lines.push(`${last.result}: ${name}: ${notes}`);
      else if (notes !== '') lines.push(`retried: ${name}: ${notes}`);
    }
    const totals = Object.entries(counts).map(([result, count]) => `${count} ${result}`);
    return [...lines, `${runs.length} runs: ${totals.join(', ')}`];
  }

  /** The reason why the current code must not be released, or undefined if each of `runs` has passed or is forbidden. */
  releaseBlocker(runs: readonly string[]): string | undefined {
    const attempts = this.attempts();
    const open = runs.filter((name) => (verdict(attempts.get(name) ?? [])?.result ?? 'failed') === 'failed');
    if (open.length === 0) return undefined;
    return [
      `${open.length} of ${runs.length} test runs have not passed on this code. Run "npm run test:all -- --resume", and commit ${RECORD}:`,
      ...open.slice(0, MAX_NAMED_RUNS),
      ...(open.length > MAX_NAMED_RUNS ? ['...'] : []),
    ].join('\n  ');
  }

  /** The entries of the current code by run, oldest first. */
  private attempts(): Map<string, Entry[]> {
    const path = join(this.root, RECORD);
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
    const fingerprint = this.fingerprint();
    const attempts = new Map<string, Entry[]>();
    for (const [index, line] of lines.entries()) {
      if (line === '') continue;
      const entry = parseEntry(line, index + 1);
      if (entry.fingerprint === fingerprint) attempts.set(entry.run, [...(attempts.get(entry.run) ?? []), entry]);
    }
    return attempts;
  }

  private git(...args: readonly string[]): string {
    return run('git', ['--no-optional-locks', ...args], this.root);
  }
}

/** The entry that decides the state of a run. A machine that forbids the run does not override one that executed it. */
function verdict(entries: readonly Entry[]): Entry | undefined {
  return entries.findLast(({ result }) => result !== 'forbidden') ?? entries.at(-1);
}

function parseEntry(line: string, number: number): Entry {
  try {
    return JSON.parse(line);
  } catch {
    throw new ReleaseError(`Line ${number} of ${RECORD} is not valid JSON. Remove that line.`);
  }
}
