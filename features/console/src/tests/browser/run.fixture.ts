import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import type { BrowserTests } from './files.suite.js';
import { BrowserTestHarness } from './harness.fixture.js';

/**
 * Runs tests in their order, with one cluster and one browser.
 * @param words for `rfs up`
 */
export function runBrowserTests(tests: BrowserTests, words?: string[]): void {
  if (chromiumPath === undefined) {
    test('the console in a browser', { skip: 'no Chromium: apt install chromium' });
    return;
  }
  let harness: BrowserTestHarness;
  before(async () => {
    harness = await BrowserTestHarness.start(words);
  });
  after(() => harness.stop());
  for (const [name, run] of tests) {
    test(name, async () => {
      await run(harness);
      assert.deepEqual(harness.complaints.splice(0), [], 'the browser complains');
    });
  }
}
