import { FailureError } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import { pageFederatedCorruptFiles } from '../corrupt-files.js';
import { parseJsonLines } from '../partial-results.js';
import type { FsckCounters } from './counters.js';
import type { FsckFormatter, FsckResult, FsckSummary } from './formatters.js';
import type { FsckOutputStream } from './fsck-run.js';
import type { FsckOptions } from './options.js';

/** The nameservices of a federation, for one check. Both methods throw FailureError. */
export interface FsckNameservices {
  readonly numbers: readonly number[];
  /** The nameservices that have entries at or below the path. */
  owners(): readonly number[];
  /** The check of one nameservice as `FSCK_PARTIAL_RESULT_FORMATTER`. `changes` replace parameters of the request. */
  request(nameservice: number, changes: Readonly<Record<string, string>>): AsyncIterable<Uint8Array>;
}

/** Runs fsck on each nameservice in turn, and merges the partial results into one report. */
export async function runFederatedFsck(
  parts: FsckNameservices,
  options: FsckOptions,
  report: FsckFormatter,
  output: FsckOutputStream,
): Promise<void> {
  const check: CheckNameservice = async (nameservice, changes = {}) => {
    for await (const lines of parseJsonLines<string | FsckResult>(parts.request(nameservice, changes))) {
      for (const line of lines) {
        if (typeof line !== 'string') return line;
        if (!output.write(report.formatProgress(line)) && !output.closed)
          await new Promise<void>((resume) => output.onceReady(resume));
      }
    }
    throw refusalError('IOException', 'The check of a nameservice did not complete');
  };
  output.write(report.formatHeader());
  try {
    const isList = options.listCorrupt && options.blockIds === undefined;
    output.write(
      report.formatResult(
        await (isList ? listCorruptFiles(parts, check, options.startAfter) : checkEachNameservice(parts, check)),
      ),
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    output.write(report.formatResult({ kind: 'failed', message: error.message }));
  } finally {
    output.end();
  }
}

type CheckNameservice = (nameservice: number, changes?: Readonly<Record<string, string>>) => Promise<FsckResult>;

async function checkEachNameservice(parts: FsckNameservices, check: CheckNameservice): Promise<FsckResult> {
  const [first = 0, ...others] = parts.owners();
  let all = await check(first);
  for (const nameservice of others) {
    if (all.kind !== 'walked' && all.kind !== 'blocks') break;
    all = mergeResults(all, await check(nameservice));
  }
  return all;
}

async function listCorruptFiles(
  parts: FsckNameservices,
  check: CheckNameservice,
  startAfter: string | undefined,
): Promise<FsckResult> {
  const pages = pageFederatedCorruptFiles(parts.numbers, startAfter);
  let step = pages.next();
  while (!step.done) {
    const { nameservice, cookie } = step.value;
    const result = parts.owners().includes(nameservice)
      ? await check(nameservice, { startblockafter: cookie })
      : undefined;
    if (result !== undefined && result.kind !== 'corrupt') return result;
    step = pages.next(result?.page ?? { files: [], cookie });
  }
  return { kind: 'corrupt', page: step.value };
}

function mergeResults(some: FsckResult, more: FsckResult): FsckResult {
  if (some.kind === 'blocks' && more.kind === 'blocks') {
    return { kind: 'blocks', texts: some.texts.map((text, at) => text ?? more.texts[at] ?? null) };
  }
  return some.kind === 'walked' && more.kind === 'walked'
    ? { kind: 'walked', findings: mergeSummaries(some.findings, more.findings) }
    : more;
}

function mergeSummaries(some: FsckSummary, more: FsckSummary): FsckSummary {
  const policies = { ...some.policies };
  for (const [key, row] of Object.entries(more.policies))
    policies[key] = { ...row, count: row.count + (policies[key]?.count ?? 0) };
  return {
    replicated: sumCounters(some.replicated, more.replicated),
    striped: sumCounters(some.striped, more.striped),
    directories: some.directories + more.directories,
    symlinks: some.symlinks + more.symlinks,
    policies,
    hasFailed: some.hasFailed || more.hasFailed,
  };
}

function sumCounters(some: FsckCounters, more: FsckCounters): FsckCounters {
  const sums = { ...some };
  for (const field of Object.keys(sums) as (keyof FsckCounters)[]) sums[field] += more[field];
  return sums;
}
