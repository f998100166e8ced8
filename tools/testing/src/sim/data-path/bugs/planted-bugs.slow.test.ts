import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DATA_PATH_BUGS } from './planted-bugs.js';
import { findDataPathBug } from './search.js';

/** Each change of the code gives a seed another run, so the search must be longer than it usually takes. */
const RUNS = 500;

for (const name of Object.keys(DATA_PATH_BUGS)) {
  test(`ordinary seeds find a planted bug: ${name}`, async (t) => {
    const { isPassed, text } = await findDataPathBug(name, 1, RUNS);
    assert.ok(isPassed, `${text}\nnpm run sim:data -- --bug "${name}" --runs ${RUNS}`);
    t.diagnostic(text);
  });
}
