import { defineDeterminismTests } from './determinism.suite.js';

defineDeterminismTests(1, 100);
