// A feature with HTTP routes has its rows of the authorization tests in `src/server/authorization.fixture.ts`.
import { existsSync, readdirSync } from 'node:fs';
import { FEATURES } from '@rfs/main/program';
import { accessByRoute } from '@rfs/protocol/http';
import type { AuthzCases } from './case.fixture.js';
import type { RouteRequiredRole } from './rights.fixture.js';

const DIRECTORY = new URL('../../../../features/', import.meta.url);

const fixtures: { ROWS: AuthzCases; RIGHTS: readonly RouteRequiredRole[] }[] = await Promise.all(
  readdirSync(DIRECTORY)
    .map((name) => new URL(`${name}/dist/server/authorization.fixture.js`, DIRECTORY))
    .filter(existsSync)
    .map((url) => import(url.href)),
);
const loaded = await Promise.all(FEATURES.flatMap((feature) => feature.namenode?.() ?? []));

export const FEATURE_AUTHZ_CASES: AuthzCases = Object.fromEntries(fixtures.flatMap(({ ROWS }) => Object.entries(ROWS)));
export const FEATURE_ROUTE_REQUIRED_ROLES = fixtures.flatMap(({ RIGHTS }) => RIGHTS);
/** The routes of the core and of all features. */
export const DECLARED_HTTP_ROUTES = [...accessByRoute(loaded.flatMap(({ routeAccess }) => routeAccess ?? [])).keys()];
