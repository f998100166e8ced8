import { checkRules } from './project.fixture.js';
import {
  bannedCalls,
  constantGauges,
  importCycles,
  layers,
  leftovers,
  retiredWords,
  spreadArguments,
  spreadDependencies,
} from './rules/index.js';

checkRules({
  'packages, directories and libraries are imported only by those who may': layers,
  'the world is called only in the seams': bannedCalls,
  'nothing unfinished is left': leftovers,
  'no retired word is in the code': retiredWords,
  'no JMX attribute is a constant': constantGauges,
  'no list is spread into arguments': spreadArguments,
  'dependencies are named one by one': spreadDependencies,
  'no files import each other in a circle': importCycles,
});
