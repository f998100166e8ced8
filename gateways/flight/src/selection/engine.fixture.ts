import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FilterEngine } from './index.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-flight-test-'));
process.on('exit', () => rmSync(directory, { recursive: true }));

/** One engine for all tests of a process. */
export const testFilterEngine = new FilterEngine(directory);
