import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { analystBrowserTests } from './analyst.suite.js';
import { detailsPanelTests } from './details.suite.js';
import { failoverBrowserTests } from './failover.suite.js';
import { filesPageBrowserTests } from './files.suite.js';
import { BrowserTestHarness } from './harness.fixture.js';
import { datanodeMembershipTests, namenodeMembershipTests } from './membership.suite.js';
import { operatorBrowserTests } from './operators.suite.js';
import { filePreviewTests } from './preview.suite.js';

if (chromiumPath === undefined) {
  test('the console in a browser', { skip: 'no Chromium: apt install chromium' });
} else {
  let harness: BrowserTestHarness;
  before(async () => {
    harness = await BrowserTestHarness.start();
  });
  after(() => harness.stop());

  // In this order: the last ones take members away and add them.
  const all = [
    ...filesPageBrowserTests,
    ...filePreviewTests,
    ...detailsPanelTests,
    ...analystBrowserTests,
    ...operatorBrowserTests,
    ...datanodeMembershipTests,
    ...failoverBrowserTests,
    ...namenodeMembershipTests,
  ];
  for (const [name, run] of all) {
    test(name, async () => {
      await run(harness);
      assert.deepEqual(harness.complaints.splice(0), [], 'the browser complains');
    });
  }
}
