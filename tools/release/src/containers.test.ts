import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readText } from './project.js';

test('every stage of the image has a base that is pinned by its digest', () => {
  const dockerfile = readText('docker/Dockerfile');
  assert.match(dockerfile, /^ARG BASE=node:\S+@sha256:[0-9a-f]{64}$/m);
  assert.deepEqual(new Set(dockerfile.match(/^FROM \S+/gm)), new Set(['FROM $BASE']));
});
