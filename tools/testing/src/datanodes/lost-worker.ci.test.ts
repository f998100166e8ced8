import { test } from 'node:test';
import { runLostWorkerScenario } from './lost-worker.fixture.js';

test('a worker that dies is replaced, and the replica that it was writing is recovered', () =>
  runLostWorkerScenario('dies'));
