import { type AuthzCases, EXEMPT_NO_FILE_ACCESS } from '@rfs/testing/authorization/case.fixture';
import {
  exemptFromAuthzMatrix,
  filtered,
  type HttpTestRequest,
  httpGetRequest,
  prefixApiPaths,
  read,
} from '@rfs/testing/authorization/http.fixture';
import { type RouteRequiredRole, requiredRoleForGetRoutes } from '@rfs/testing/authorization/rights.fixture';

const exported = (table: string, path: string): HttpTestRequest =>
  httpGetRequest(`/api/v1/export?format=csv&table=${table}&path=${path}`);

export const ROWS: AuthzCases = {
  '/api/v1/export': read('directory', (t) => exported('files', t.dir), 'name'),
  '/api/v1/export of attributes': filtered((t) => exported('files', t.parent), 'attribute'),
  '/api/v1/export of directories': filtered((t) => exported('directories', t.parent), 'name'),
  '/api/v1/export of blocks': filtered((t) => exported('blocks', t.parent), 'digest'),
  '/api/v1/query': filtered((t) => ['POST', '/api/v1/query', { sql: 'from files', path: t.parent }], 'name'),
  ...exemptFromAuthzMatrix(EXEMPT_NO_FILE_ACCESS, prefixApiPaths('questions')),
};

export const RIGHTS: readonly RouteRequiredRole[] = [
  ['/api/v1/query', 'user', 'POST /api/v1/query'],
  ['/api/v1/export', 'user', 'GET /api/v1/export?rows=false&format=csv'],
  ...requiredRoleForGetRoutes('user', prefixApiPaths('questions')),
];
