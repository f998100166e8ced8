/** Loaded before the test files of a process. It ends the process at the first failed test, and prints that test's name last. */
import { afterEach } from 'node:test';

afterEach((test) => {
  // The types of Node.js 20 lack `passed`.
  if (!('passed' in test) || test.passed) return;
  process.stdout.write(`\n${test.name}\n`);
  process.exit(1);
});
