// main.js HISTORY_FILE...: checks the histories of clients/hosts/history.sh together.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { findNonLinearizableKeys, hasUnknownOutcome, parseRequestHistory } from './history.js';

const KINDS = ['get', 'swap', 'write', 'read'];
/** With fewer successful requests of a kind, a client's history proves too little. */
const MIN_SUCCESSES = 10;

const files = process.argv.slice(2);
const histories = files.map((file) => parseRequestHistory(readFileSync(file, 'utf8')));
const all = histories.flat();
const violated = findNonLinearizableKeys(all);
assert.equal(violated.length, 0, `The history is not linearizable for ${violated.join(', ')}`);
for (const [at, history] of histories.entries()) {
  for (const kind of KINDS) {
    const count = history.filter((request) => request.kind === kind && !hasUnknownOutcome(request)).length;
    assert.ok(count >= MIN_SUCCESSES, `${files[at]} has only ${count} successful requests of the kind ${kind}`);
  }
}
const counts = KINDS.map((kind) => `${all.filter((request) => request.kind === kind).length} ${kind}`).join(', ');
process.stdout.write(
  `ok the history is linearizable: ${counts}; ${all.filter(hasUnknownOutcome).length} have failed\n`,
);
