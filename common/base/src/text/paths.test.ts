import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPathWithin } from './index.js';

test('a path is within itself and its ancestors, but not within a sibling whose name is a prefix', () => {
  const directories = ['/', '/a', '/a/', '/a/b', '/a/bc', '/a/bc/', '/a/bc/d', '/b'];
  assert.deepEqual(
    directories.filter((directory) => isPathWithin('/a/bc', directory)),
    ['/', '/a', '/a/', '/a/bc', '/a/bc/'],
  );
  assert.ok(isPathWithin('/', '/'));
});
