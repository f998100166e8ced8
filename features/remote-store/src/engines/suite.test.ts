import { MemoryEngine } from '@rfs/namenode/store';
import { engineSuite } from './engine.suite.js';

engineSuite('memory', async () => {
  const engine = new MemoryEngine();
  return async () => engine;
});
