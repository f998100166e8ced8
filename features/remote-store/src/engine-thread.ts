// The program of the thread in which an engine runs.

import { serveEngineInWorker } from '@rfs/namenode/store';
import { openEngine } from './engines/open-engine.js';

await serveEngineInWorker(openEngine);
