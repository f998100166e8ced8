import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { analystTests } from './analyst.suite.js';
import { contentTests } from './content.suite.js';
import { detailTests } from './details.suite.js';
import { failoverTests } from './failover.suite.js';
import { fileTests } from './files.suite.js';
import { datanodeGrowthTests, namenodeGrowthTests } from './growth.suite.js';
import { operatorTests } from './operators.suite.js';
import { Stage } from './stage.fixture.js';

if (chromiumPath === undefined) {
  test('the console in a browser', { skip: 'no Chromium: apt install chromium' });
} else {
  let stage: Stage;
  before(async () => {
    stage = await Stage.start();
  });
  after(() => stage.stop());

  // In this order: the last ones take members away and add them.
  const all = [
    ...fileTests,
    ...contentTests,
    ...detailTests,
    ...analystTests,
    ...operatorTests,
    ...datanodeGrowthTests,
    ...failoverTests,
    ...namenodeGrowthTests,
  ];
  for (const [name, run] of all) {
    test(name, async () => {
      await run(stage);
      assert.deepEqual(stage.complaints.splice(0), [], 'the browser complains');
    });
  }
}
