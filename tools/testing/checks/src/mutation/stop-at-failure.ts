/** Loaded before the test files of a process. It ends the process at the first failed test, and prints that test's name last. */
import { afterEach } from 'node:test';

afterEach((test) => {
  // A suite has no result of its own.
  if (!('passed' in test) || test.passed) return;
  process.stdout.write(`\n${test.name}\n`);
  process.exit(1);
});
