import { type AuthzCases, EXEMPT_ADMIN_ONLY } from '@rfs/testing/authorization/case.fixture';
import { exemptFromAuthzMatrix } from '@rfs/testing/authorization/http.fixture';
import type { RouteRequiredRole } from '@rfs/testing/authorization/rights.fixture';

export const ROWS: AuthzCases = exemptFromAuthzMatrix(EXEMPT_ADMIN_ONLY, '/imagetransfer');

export const RIGHTS: readonly RouteRequiredRole[] = [
  ['/imagetransfer', 'superuser', 'GET /imagetransfer?getimage=1&txid=latest'],
];
