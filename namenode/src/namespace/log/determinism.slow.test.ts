import { defineDeterminismTests } from './determinism.suite.js';

defineDeterminismTests(10, 500);
