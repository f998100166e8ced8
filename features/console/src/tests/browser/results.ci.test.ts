import { outcomeTests } from './outcomes.suite.js';
import { rightsTests } from './rights.suite.js';
import { runBrowserTests } from './run.fixture.js';
import { trashTests } from './trash.suite.js';

runBrowserTests([...trashTests, ...outcomeTests, ...rightsTests], ['--datanodes', '1']);
