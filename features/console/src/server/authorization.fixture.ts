import { type AuthzCases, EXEMPT_ADMIN_ONLY, EXEMPT_NO_FILE_ACCESS } from '@rfs/testing/authorization/case.fixture';
import {
  change,
  exemptFromAuthzMatrix,
  filtered,
  httpGetRequest,
  noLeakAuthzCases,
  prefixApiPaths,
  read,
} from '@rfs/testing/authorization/http.fixture';
import {
  type RouteRequiredRole,
  requiredRoleForGetRoutes,
  superuserOnlyPostRoutes,
} from '@rfs/testing/authorization/rights.fixture';
import { KNOWN_FILE_NAME } from '@rfs/testing/authorization/tree.fixture';

export const ROWS: AuthzCases = {
  '/api/v1/space': read('directory', (t) => httpGetRequest(`/api/v1/space?path=${t.dir}`), 'name'),
  '/api/v1/space from above': filtered((t) => httpGetRequest(`/api/v1/space?depth=2&top=100&path=${t.parent}`), 'name'),
  '/api/v1/quotas': read('directory', (t) => httpGetRequest(`/api/v1/quotas?path=${t.dir}`), 'name'),
  '/api/v1/quotas from above': filtered((t) => httpGetRequest(`/api/v1/quotas?path=${t.parent}`), 'name'),
  '/api/v1/deleted': read('directory', (t) => httpGetRequest(`/api/v1/deleted?path=${t.dir}`), 'deletedName'),
  '/api/v1/undelete': change('directory', (t) => ['POST', '/api/v1/undelete', { id: t.deletedId, path: t.restored }]),
  '/api/v1/zone': read('file', (t) => httpGetRequest(`/api/v1/zone?path=${t.dir}/${KNOWN_FILE_NAME}`)),
  '/api/v1/rights': filtered((t) => httpGetRequest(`/api/v1/rights?path=${t.dir}/${KNOWN_FILE_NAME}`)),
  '/api/v1/open-files': filtered((t) => httpGetRequest(`/api/v1/open-files?path=${t.parent}`), 'name'),
  ...exemptFromAuthzMatrix('It streams what /api/v1/overview returns', prefixApiPaths('updates events')),
  ...noLeakAuthzCases(prefixApiPaths('history timeline monitoring problems balance settings')),
  ...exemptFromAuthzMatrix(EXEMPT_NO_FILE_ACCESS, `/* ${prefixApiPaths('node node/history s3-keys s3-keys/revoke')}`),
  ...exemptFromAuthzMatrix(EXEMPT_ADMIN_ONLY, prefixApiPaths('support-bundle')),
};

export const RIGHTS: readonly RouteRequiredRole[] = [
  ['/*', 'stranger', 'GET /index.html'],
  ['/api/v1/s3-keys', 'user', 'POST /api/v1/s3-keys'],
  ['/api/v1/s3-keys/revoke', 'user', 'POST /api/v1/s3-keys/revoke'],
  ['/api/v1/undelete', 'user', 'POST /api/v1/undelete'],
  ...superuserOnlyPostRoutes('zone balance'),
  ...requiredRoleForGetRoutes('user', prefixApiPaths('updates history events problems quotas space balance')),
  ...requiredRoleForGetRoutes(
    'user',
    prefixApiPaths('rights open-files zone s3-keys deleted timeline monitoring node/history'),
  ),
  ...requiredRoleForGetRoutes('administrator', prefixApiPaths('settings node')),
  ...requiredRoleForGetRoutes('superuser', prefixApiPaths('support-bundle')),
];
