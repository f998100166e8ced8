import { InMemoryRemoteStoreEngine } from '@rfs/namenode/store';
import { defineEngineConformanceTests } from './engine.suite.js';

defineEngineConformanceTests('memory', async () => {
  const engine = new InMemoryRemoteStoreEngine();
  return async () => engine;
});
