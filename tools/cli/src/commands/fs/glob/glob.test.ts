import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShellError } from '../framework/errors.js';
import { expandGlobBraces } from './expand.js';
import { GlobPattern } from './pattern.js';

const matches = (glob: string, name: string): boolean => new GlobPattern(glob).matches(name);

test('one component with wildcards matches the same names as in Hadoop (GlobPattern)', () => {
  for (const [glob, good, bad] of [
    ['*', ['', 'a', '.hidden', 'a b', 'a\nb'], []],
    ['a*b', ['ab', 'axxb', 'a*b'], ['a', 'abc']],
    ['a?c', ['abc', 'aüc', 'a😀c', 'a?c'], ['ac', 'abbc']],
    ['[a-c]x', ['ax', 'cx'], ['dx', 'x']],
    ['[^a-c]x', ['dx'], ['ax']],
    ['[!a-c]x', ['dx', '!x'], ['bx']],
    ['[a!]x', ['!x', 'ax'], ['bx']],
    ['{ab,c*}', ['ab', 'c', 'cde'], ['a', 'abc']],
    ['{a,{b,c}}d', ['ad', 'bd', 'cd'], ['d']],
    ['a,b', ['a,b'], ['a', 'b']],
    ['a}', ['a}'], ['a']],
    ['\\*', ['*'], ['a', '\\*']],
    ['[\\]]', [']'], ['\\']],
    ['a.b+c(d)|$^', ['a.b+c(d)|$^'], ['axb']],
    ['a%20b +', ['a%20b +'], ['a b +']],
  ] as const) {
    for (const name of good) assert.ok(matches(glob, name), `${glob} ${name}`);
    for (const name of bad) assert.ok(!matches(glob, name), `${glob} not ${name}`);
  }
});

test('names without wildcards are not patterns', () => {
  for (const plain of ['a', 'a.b', 'a b', '\\*', 'a,b', 'a}', '^', '!'])
    assert.equal(new GlobPattern(plain).isWild, false, plain);
  for (const wild of ['*', 'a?', '[a]', '{a,b}']) assert.equal(new GlobPattern(wild).isWild, true, wild);
});

test('unclosed groups and reversed ranges are refused', () => {
  for (const bad of ['[a', '{a', 'a\\', '[a[b]', '[z-a]']) assert.throws(() => new GlobPattern(bad), ShellError, bad);
});

test('groups with a slash are expanded, and others stay (GlobExpander)', () => {
  for (const [text, expanded] of [
    ['{a/b}', ['a/b']],
    ['/}{a/b}', ['/}a/b']],
    ['p{a/b,c/d}s', ['pa/bs', 'pc/ds']],
    ['{a/b,c/d,{e,f}}', ['a/b', 'c/d', '{e,f}']],
    ['{a/b,c/d}{e,f}', ['a/b{e,f}', 'c/d{e,f}']],
    ['{a,b}/{b,{c/d,e/f}}', ['{a,b}/b', '{a,b}/c/d', '{a,b}/e/f']],
    ['{a,b}/{c/\\d}', ['{a,b}/c/d']],
    ['{}', ['{}']],
    ['/{*,{a}}/x', ['/{*,{a}}/x']],
  ] as const) {
    assert.deepEqual(expandGlobBraces(text), expanded, text);
  }
});

test('a name that would make a backtracking matcher run for years is decided', () => {
  const glob = `${'*-'.repeat(20)}*.log`;
  assert.equal(matches(glob, '-'.repeat(255)), false);
  assert.equal(matches(glob, `${'-'.repeat(251)}.log`), true);
});

test('the expansion of braces has a limit', () => {
  assert.equal(expandGlobBraces('{a/,b/}'.repeat(10)).length, 1024);
  assert.throws(() => expandGlobBraces('{a/,b/}'.repeat(40)), /more than 100000 paths/);
});
