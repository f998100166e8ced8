import { FailureError } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { corruptFilesOfAll } from '../corrupt-files.js';
import { jsonLines } from '../parts.js';
import type { FsckOptions } from './options.js';
import type { Ending, Findings, Report } from './report.js';
import type { FsckOutput } from './run.js';
import type { Tally } from './tally.js';

/** The nameservices of a federation, for one check. Both methods throw FailureError. */
export interface FsckParts {
  readonly numbers: readonly number[];
  /** The nameservices that have entries at or below the path. */
  owners(): readonly number[];
  /** The check of one nameservice as `PART_REPORT`. `changes` replace parameters of the request. */
  request(nameservice: number, changes: Readonly<Record<string, string>>): AsyncIterable<Uint8Array>;
}

/** Runs fsck on each nameservice in turn, and merges the partial results into one report. */
export async function checkWholeTree(
  parts: FsckParts,
  options: FsckOptions,
  report: Report,
  output: FsckOutput,
): Promise<void> {
  const check: CheckPart = async (nameservice, changes = {}) => {
    for await (const lines of jsonLines<string | Ending>(parts.request(nameservice, changes))) {
      for (const line of lines) {
        if (typeof line !== 'string') return line;
        if (!output.write(report.progress(line)) && !output.closed)
          await new Promise<void>((goOn) => output.onceReady(goOn));
      }
    }
    throw new FailureError(failure('IOException', 'The check of a nameservice did not complete'));
  };
  output.write(report.opening());
  try {
    const isList = options.listCorrupt && options.blockIds === undefined;
    output.write(
      report.ending(await (isList ? listCorrupt(parts, check, options.startAfter) : checkEach(parts, check))),
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    output.write(report.ending({ kind: 'failed', message: error.message }));
  } finally {
    output.end();
  }
}

type CheckPart = (nameservice: number, changes?: Readonly<Record<string, string>>) => Promise<Ending>;

async function checkEach(parts: FsckParts, check: CheckPart): Promise<Ending> {
  const [first = 0, ...others] = parts.owners();
  let all = await check(first);
  for (const nameservice of others) {
    if (all.kind !== 'walked' && all.kind !== 'blocks') break;
    all = joined(all, await check(nameservice));
  }
  return all;
}

async function listCorrupt(parts: FsckParts, check: CheckPart, startAfter: string | undefined): Promise<Ending> {
  const pages = corruptFilesOfAll(parts.numbers, startAfter);
  let step = pages.next();
  while (!step.done) {
    const { nameservice, cookie } = step.value;
    const ending = parts.owners().includes(nameservice)
      ? await check(nameservice, { startblockafter: cookie })
      : undefined;
    if (ending !== undefined && ending.kind !== 'corrupt') return ending;
    step = pages.next(ending?.page ?? { files: [], cookie });
  }
  return { kind: 'corrupt', page: step.value };
}

function joined(some: Ending, more: Ending): Ending {
  if (some.kind === 'blocks' && more.kind === 'blocks') {
    return { kind: 'blocks', texts: some.texts.map((text, at) => text ?? more.texts[at] ?? null) };
  }
  return some.kind === 'walked' && more.kind === 'walked'
    ? { kind: 'walked', findings: added(some.findings, more.findings) }
    : more;
}

function added(some: Findings, more: Findings): Findings {
  const policies = { ...some.policies };
  for (const [key, row] of Object.entries(more.policies))
    policies[key] = { ...row, count: row.count + (policies[key]?.count ?? 0) };
  return {
    replicated: addedTallies(some.replicated, more.replicated),
    striped: addedTallies(some.striped, more.striped),
    directories: some.directories + more.directories,
    symlinks: some.symlinks + more.symlinks,
    policies,
    hasFailed: some.hasFailed || more.hasFailed,
  };
}

function addedTallies(some: Tally, more: Tally): Tally {
  const sums = { ...some };
  for (const field of Object.keys(sums) as (keyof Tally)[]) sums[field] += more[field];
  return sums;
}
