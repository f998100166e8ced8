import type { TestEvent } from 'node:test/reporters';
import { END_OF_RESULTS, type TestResult } from './results.js';

const MAX_CAUSE_LENGTH = 300;

/** A reporter for node:test. It writes one {@link TestResult} as a line of JSON for each test, for the runner to read. */
export default async function* reporter(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const event of events) {
    const result = resultOf(event);
    if (result !== undefined) yield `${JSON.stringify(result)}\n`;
  }
  yield `${END_OF_RESULTS}\n`;
}

function resultOf(event: TestEvent): TestResult | undefined {
  if (event.type === 'test:pass') {
    const { name, details } = event.data;
    const skip = event.data.skip ?? event.data.todo;
    if (skip !== undefined && skip !== false) return { name: `${name} (${skip})`, status: 'skipped' };
    return details.type === 'suite' ? undefined : { name, status: 'passed' };
  }
  if (event.type !== 'test:fail') return undefined;
  const { name, details } = event.data;
  const { failureType } = details.error as { failureType?: string };
  // These only repeat the failure of another test.
  if (failureType === 'subtestsFailed' || failureType === 'cancelledByParent') return undefined;
  const cause = details.error.message.replace(/\s+/g, ' ').slice(0, MAX_CAUSE_LENGTH);
  return { name, status: 'failed', file: event.data.file, cause };
}
