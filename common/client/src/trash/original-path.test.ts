import assert from 'node:assert/strict';
import { test } from 'node:test';
import { originalPathOf } from './original-path.js';

const TRASH = '/user/ann/.Trash';
const EXISTING = [`${TRASH}/Current/a/report.csv`, `${TRASH}/Current/out`];
const files = {
  status: async (path: string): Promise<object | undefined> => (EXISTING.includes(path) ? {} : undefined),
};

test('the original path of an entry is found in every kind of trash, without the times that the trash has appended', async () => {
  const cases: Readonly<Record<string, string | undefined>> = {
    [`${TRASH}/Current/a/report.csv1799150107555`]: '/a/report.csv',
    [`${TRASH}/Current/out1799150107555/part`]: '/out/part',
    [`${TRASH}/Current/a/events-1799150107555`]: '/a/events-1799150107555',
    [`${TRASH}/270108130000-2/a/b`]: '/a/b',
    [`${TRASH}/Current/Current/a`]: '/Current/a',
    [`${TRASH}/Current/user/bob/.Trash/Current/a`]: '/user/bob/.Trash/Current/a',
    '/zone/.Trash/ann/Current/zone/a': '/zone/a',
    [`${TRASH}/Current`]: undefined,
    '/data/Current/a': undefined,
  };
  for (const [path, original] of Object.entries(cases)) assert.equal(await originalPathOf(files, path), original, path);
});
