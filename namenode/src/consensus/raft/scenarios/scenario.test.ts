import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { describe, test } from 'node:test';
import { formatRaftScenario, parseRaftScenario, RaftScenarioRunner } from './scenario.fixture.js';

/** The scenarios are in the source directory. `UPDATE=1` rewrites the responses; check the difference by reading it. */
const DIRECTORY = join(import.meta.dirname, '../../../../src/consensus/raft/scenarios');

describe('scripted Raft scenarios', () => {
  for (const name of readdirSync(DIRECTORY).filter((file) => file.endsWith('.txt'))) {
    test(name.slice(0, -4), () => {
      const path = join(DIRECTORY, name);
      const text = readFileSync(path, 'utf8');
      const steps = parseRaftScenario(text);
      const scenario = new RaftScenarioRunner();
      const now = formatRaftScenario(
        steps,
        steps.map(({ command }) => scenario.run(command)),
      );
      if (process.env.UPDATE === '1') writeFileSync(path, now);
      else assert.equal(now, text, 'UPDATE=1 records the new answers');
    });
  }
});
