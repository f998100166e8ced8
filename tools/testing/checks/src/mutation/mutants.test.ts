import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyMutant, mutantsOf, sampleMutants } from './mutants.js';

const CODE = `// a < b
assert(a < b);
if (a < b && name !== 'x + y') {
    queue.push(a);
}
run(() => {
});
`;

test('operators, conditions and statements are mutated, but no comment, string or assertion', () => {
  assert.deepEqual(
    mutantsOf('f.js', CODE).map(({ line, mutated }) => `${line} ${mutated}`),
    [
      "3 if (a < b && name === 'x + y') {",
      "3 if (a <= b && name !== 'x + y') {",
      "3 if (a < b || name !== 'x + y') {",
      '3 if (false) {',
      '4 ;',
    ],
  );
});

test('a mutant changes only its line', () => {
  assert.equal(applyMutant(CODE, mutantsOf('f.js', CODE).at(-1)!), CODE.replace('queue.push(a)', ''));
});

test('a seed chooses the same mutants after their lines have moved', () => {
  const chosen = (code: string): string[] =>
    sampleMutants(mutantsOf('f.js', code), 3, '1').map(({ mutated }) => mutated);
  assert.equal(chosen(CODE).length, 3);
  assert.deepEqual(chosen(`\n\n${CODE}`), chosen(CODE));
});
