import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildNameSearchSql } from './search.js';

test('* is the only wildcard in a name search', () => {
  const patternOf = (name: string) => /ilike (.*) escape/.exec(buildNameSearchSql(name))?.[1];
  assert.equal(patternOf('*.csv'), "'%.csv'");
  assert.equal(patternOf("it's_100%\\"), "'%it''s\\_100\\%\\\\%'");
});
