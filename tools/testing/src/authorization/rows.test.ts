// Each endpoint must have an entry in the matrix. For RPC, S3, the mount and Flight's methods, the compiler checks that.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listActions } from '@rfs/flight/server';
import { callTraitsOf } from '@rfs/namenode/routing';
import type { ClientMethod } from '@rfs/protocol/service';
import { operations } from '@rfs/webhdfs/operations';
import { type AuthzCases, EXEMPT_NO_FILE_ACCESS } from './case.fixture.js';
import { DECLARED_HTTP_ROUTES, FEATURE_AUTHZ_CASES } from './features.fixture.js';
import { FLIGHT_ACTION_AUTHZ_CASES } from './flight.fixture.js';
import { ROUTE_AUTHZ_CASES, WEBHDFS_AUTHZ_CASES } from './http.fixture.js';
import { RPC_AUTHZ_CASES } from './rpc.fixture.js';

function assertCovers(rows: AuthzCases, declared: Iterable<string | undefined>): void {
  assert.deepEqual(new Set(Object.keys(rows).map((name) => name.split(' ')[0])), new Set(declared));
}

test('the authorization matrix has every operation of WebHDFS, every HTTP route and every action of Flight', () => {
  assertCovers(
    WEBHDFS_AUTHZ_CASES,
    operations.map(({ name }) => name),
  );
  assertCovers({ ...ROUTE_AUTHZ_CASES, ...FEATURE_AUTHZ_CASES }, DECLARED_HTTP_ROUTES);
  assertCovers(
    FLIGHT_ACTION_AUTHZ_CASES,
    listActions().map(({ type }) => type),
  );
});

test('no RPC that operates on an inode is exempt from the authorization matrix', () => {
  const exempt = Object.keys(RPC_AUTHZ_CASES).filter(
    (method) => RPC_AUTHZ_CASES[method as ClientMethod] === EXEMPT_NO_FILE_ACCESS,
  );
  assert.deepEqual(
    exempt.filter((method) => typeof callTraitsOf(method as ClientMethod).target === 'function'),
    [],
  );
});
