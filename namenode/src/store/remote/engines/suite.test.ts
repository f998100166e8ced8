import { MemoryEngine } from '../../index.js';
import { engineSuite } from './engine.suite.js';

engineSuite('memory', async () => {
  const engine = new MemoryEngine();
  return async () => engine;
});
