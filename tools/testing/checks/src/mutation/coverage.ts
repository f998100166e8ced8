import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  runTestProcess,
  type TestProcessOptions,
  type TestProcessResult,
  type TestProcessSpec,
} from '../runner/index.js';
import type { Mutant } from './mutants.js';

/** Runs tests with V8's block coverage, and returns the mutants whose lines they execute. */
export async function findCoveredMutants(
  tests: TestProcessSpec,
  mutants: readonly Mutant[],
  options: TestProcessOptions,
): Promise<{ result: TestProcessResult; covered: Set<Mutant> }> {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-coverage-'));
  const result = await runTestProcess(tests, { ...options, variables: { NODE_V8_COVERAGE: directory } });
  const scripts = readdirSync(directory).flatMap(
    (name) =>
      (JSON.parse(readFileSync(join(directory, name), 'utf8')) as Profiler.TakePreciseCoverageReturnType).result,
  );
  rmSync(directory, { recursive: true });
  const isCovered = ({ path, offset }: Mutant): boolean =>
    scripts.some((script) => script.url.endsWith(`/${path}`) && countAt(script, offset) > 0);
  return { result, covered: new Set(mutants.filter(isCovered)) };
}

/** Ranges are nested, and the innermost one has the count of an offset. */
function countAt({ functions }: Profiler.ScriptCoverage, offset: number): number {
  const [innermost] = functions
    .flatMap(({ ranges }) => ranges)
    .filter(({ startOffset, endOffset }) => startOffset <= offset && offset < endOffset)
    .sort((a, b) => a.endOffset - a.startOffset - (b.endOffset - b.startOffset));
  return innermost?.count ?? 0;
}
