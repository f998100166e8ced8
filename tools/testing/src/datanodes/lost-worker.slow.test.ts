import { test } from 'node:test';
import { runLostWorkerScenario } from './lost-worker.fixture.js';

test('a worker that hangs is replaced, and the replica that it was writing is recovered', () =>
  runLostWorkerScenario('hangs'));
