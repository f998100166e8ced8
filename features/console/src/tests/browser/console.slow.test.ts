import { analystBrowserTests } from './analyst.suite.js';
import { detailsPanelTests } from './details.suite.js';
import { failoverBrowserTests } from './failover.suite.js';
import { filesPageBrowserTests } from './files.suite.js';
import { datanodeMembershipTests, namenodeMembershipTests } from './membership.suite.js';
import { operatorBrowserTests } from './operators.suite.js';
import { filePreviewTests } from './preview.suite.js';
import { runBrowserTests } from './run.fixture.js';

// In this order: the last ones take members away and add them.
runBrowserTests([
  ...filesPageBrowserTests,
  ...filePreviewTests,
  ...detailsPanelTests,
  ...analystBrowserTests,
  ...operatorBrowserTests,
  ...datanodeMembershipTests,
  ...failoverBrowserTests,
  ...namenodeMembershipTests,
]);
