import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { runTask } from '../../runtime/index.js';
import { TwoPhaseProcedureScheduler } from './procedure-scheduler.js';

test("one user's renames between nameservices neither fill the queue nor starve other users", () => {
  const scheduler = new TwoPhaseProcedureScheduler();
  const seen: string[] = [];
  const request = (user: string): void =>
    runTask(scheduler.take(user), (result) => seen.push(isFailure(result) ? 'refused' : user));
  for (let i = 0; i < 258; i++) request('eve');
  request('bob');
  for (let i = 0; i < 3; i++) scheduler.pass();
  assert.deepEqual(seen, ['eve', 'refused', 'eve', 'bob', 'eve']);
});
