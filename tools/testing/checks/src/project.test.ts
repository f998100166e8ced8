import { defineRuleTests } from './project.fixture.js';
import {
  findBannedCalls,
  findConstantJmxGauges,
  findDevelopmentLeftovers,
  findImportCycles,
  findLayerViolations,
  findSpreadArguments,
  findSpreadDependencies,
} from './rules/index.js';

defineRuleTests({
  'packages, directories and libraries are imported only by those who may': findLayerViolations,
  'the world is called only in the seams': findBannedCalls,
  'nothing unfinished is left': findDevelopmentLeftovers,
  'no JMX attribute is a constant': findConstantJmxGauges,
  'no list is spread into arguments': findSpreadArguments,
  'dependencies are named one by one': findSpreadDependencies,
  'no files import each other in a circle': findImportCycles,
});
