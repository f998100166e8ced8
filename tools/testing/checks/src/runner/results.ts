export interface TestResult {
  /** For a skipped test, with the reason. */
  readonly name: string;
  readonly status: 'passed' | 'skipped' | 'timed out' | 'failed';
}

/** What one process of tests has done. */
export interface ProcessResult {
  /** Its test file, or the directory of its test files, relative to the project. */
  readonly name: string;
  readonly tests: readonly TestResult[];
  /** Its standard output and standard error. */
  readonly output: string;
  readonly durationMs: number;
}

/** The end of a run's output, and its result. */
export interface Summary {
  readonly lines: readonly string[];
  readonly succeeded: boolean;
}

/** True for the errors of `until` in tools/testing, of Playwright and of `AbortSignal.timeout`. */
export function isTimeout(error: unknown): boolean {
  return error instanceof Error && error.name === 'TimeoutError';
}

/** A busy machine may cause a time-out, but never a wrong answer. So any other failure is final. */
export function mayTryAgain({ tests }: ProcessResult): boolean {
  return tests.some(({ status }) => status === 'timed out') && !tests.some(({ status }) => status === 'failed');
}

/**
 * Names every test that was tried again, skipped or has failed. The last line is "N passed, N failed".
 * @param results the last try of each process
 * @param firstTries the first try of each process that had two
 * @param skipsFail whether a skipped test counts as failed
 */
export function summarize(
  results: readonly ProcessResult[],
  firstTries: readonly ProcessResult[],
  skipsFail: boolean,
): Summary {
  const skipped = namesOf(results, 'skipped');
  const failed = [
    ...namesOf(results, 'failed'),
    ...namesOf(results, 'timed out').map((name) => `${name} (timed out)`),
    ...(skipsFail ? skipped.map((name) => `${name} was skipped, and CI=true`) : []),
  ];
  const passed = namesOf(results, 'passed').length;
  const lines = [
    ...namesOf(firstTries, 'timed out').map((name) => `needed a second try after a time-out: ${name}`),
    ...(skipsFail ? [] : skipped.map((name) => `SKIPPED: ${name}`)),
    ...(skipsFail || skipped.length === 0 ? [] : [`${skipped.length} skipped`]),
    ...failed.map((name) => `FAILED: ${name}`),
    ...(results.length === 0 ? ['no test ran: is the project built?'] : []),
    `${passed} passed, ${failed.length} failed`,
  ];
  return { lines, succeeded: passed > 0 && failed.length === 0 };
}

function namesOf(results: readonly ProcessResult[], status: TestResult['status']): string[] {
  return results.flatMap(({ name, tests }) =>
    tests.filter((test) => test.status === status).map((test) => `${name}: ${test.name}`),
  );
}
