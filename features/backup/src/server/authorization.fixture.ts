import { type AuthzCases, EXEMPT_ADMIN_ONLY } from '@rfs/testing/authorization/case.fixture';
import { exemptFromAuthzMatrix, prefixApiPaths } from '@rfs/testing/authorization/http.fixture';
import { type RouteRequiredRole, requiredRoleForGetRoutes } from '@rfs/testing/authorization/rights.fixture';

export const ROWS: AuthzCases = exemptFromAuthzMatrix(EXEMPT_ADMIN_ONLY, prefixApiPaths('backup'));

export const RIGHTS: readonly RouteRequiredRole[] = requiredRoleForGetRoutes('superuser', prefixApiPaths('backup'));
