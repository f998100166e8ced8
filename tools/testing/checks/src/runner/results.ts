/** The last line of the reporter. It is missing if the process has exited before all tests have run. */
export const END_OF_RESULTS = 'end';

export interface TestResult {
  /** For a skipped test, with the reason. */
  readonly name: string;
  readonly status: 'passed' | 'skipped' | 'failed';
  /** For a failed test, the path of the compiled file that declares it. */
  readonly file?: string | undefined;
  /** For a failed test, the beginning of its error on one line. */
  readonly cause?: string;
}

/** What one process of tests has done. */
export interface TestProcessResult {
  /** Its test file, or the packages of its test files, relative to the project. */
  readonly name: string;
  readonly tests: readonly TestResult[];
  /** Its standard output and standard error. */
  readonly output: string;
  readonly durationMs: number;
}

/** The end of a run's output, and its result. */
export interface TestRunSummary {
  readonly lines: readonly string[];
  readonly succeeded: boolean;
}

/** Whether a test of the process has failed. */
export function hasFailedTest({ tests }: TestProcessResult): boolean {
  return tests.some(({ status }) => status === 'failed');
}

/**
 * Names every test that was skipped or has failed. The last line is "N passed, N failed".
 * @param skipsFail whether a skipped test counts as failed
 */
export function summarizeTestResults(results: readonly TestProcessResult[], skipsFail: boolean): TestRunSummary {
  const skipped = namesOf(results, 'skipped');
  const failed = [
    ...namesOf(results, 'failed'),
    ...(skipsFail ? skipped.map((name) => `${name} was skipped, and CI=true`) : []),
  ];
  const passed = namesOf(results, 'passed').length;
  const lines = [
    ...(skipsFail ? [] : skipped.map((name) => `SKIPPED: ${name}`)),
    ...(skipsFail || skipped.length === 0 ? [] : [`${skipped.length} skipped`]),
    ...failed.map((name) => `FAILED: ${name}`),
    `${passed} passed, ${failed.length} failed`,
  ];
  return { lines, succeeded: passed > 0 && failed.length === 0 };
}

function namesOf(results: readonly TestProcessResult[], status: TestResult['status']): string[] {
  return results.flatMap(({ name, tests }) =>
    tests
      .filter((test) => test.status === status)
      .map((test) => [name, test.name, test.cause].filter(Boolean).join(': ')),
  );
}
