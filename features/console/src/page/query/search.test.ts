import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildNameSearchSql } from './search.js';

test('only * has a meaning in a name that is searched for', () => {
  const patternOf = (name: string) => /ilike (.*) escape/.exec(buildNameSearchSql(name))?.[1];
  assert.equal(patternOf('*.csv'), "'%.csv'");
  assert.equal(patternOf("it's_100%\\"), "'%it''s\\_100\\%\\\\%'");
});
