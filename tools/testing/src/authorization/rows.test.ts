// Each endpoint must have an entry in the matrix. For RPC, S3, the mount and Flight's methods, the compiler checks that.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listActions } from '@rfs/flight/server';
import { callOf } from '@rfs/namenode/routing';
import type { ClientMethod } from '@rfs/protocol/service';
import { operations } from '@rfs/webhdfs/operations';
import { DECLARED_ROUTES, FEATURE_ROWS } from './features.fixture.js';
import { FLIGHT_ACTION_ROWS } from './flight.fixture.js';
import { ROUTE_ROWS, WEBHDFS_ROWS } from './http.fixture.js';
import { NO_FILE, type Rows } from './row.fixture.js';
import { RPC_ROWS } from './rpc.fixture.js';

function assertCovers(rows: Rows, declared: Iterable<string | undefined>): void {
  assert.deepEqual(new Set(Object.keys(rows).map((name) => name.split(' ')[0])), new Set(declared));
}

test('the authorization matrix has every operation of WebHDFS, every HTTP route and every action of Flight', () => {
  assertCovers(
    WEBHDFS_ROWS,
    operations.map(({ name }) => name),
  );
  assertCovers({ ...ROUTE_ROWS, ...FEATURE_ROWS }, DECLARED_ROUTES);
  assertCovers(
    FLIGHT_ACTION_ROWS,
    listActions().map(({ type }) => type),
  );
});

test('no RPC that operates on an inode is exempt from the authorization matrix', () => {
  const exempt = Object.keys(RPC_ROWS).filter((method) => RPC_ROWS[method as ClientMethod] === NO_FILE);
  assert.deepEqual(
    exempt.filter((method) => typeof callOf(method as ClientMethod).target === 'function'),
    [],
  );
});
