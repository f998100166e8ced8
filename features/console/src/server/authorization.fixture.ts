import { all, api, change, filtered, get, read, withoutSecrets } from '@rfs/testing/authorization/http.fixture';
import { gets, posts, type RouteRight } from '@rfs/testing/authorization/rights.fixture';
import { ADMINISTRATORS, NO_FILE, type Rows } from '@rfs/testing/authorization/row.fixture';
import { FILE } from '@rfs/testing/authorization/tree.fixture';

export const ROWS: Rows = {
  '/api/v1/space': read('directory', (t) => get(`/api/v1/space?path=${t.dir}`), 'name'),
  '/api/v1/space from above': filtered((t) => get(`/api/v1/space?depth=2&top=100&path=${t.parent}`), 'name'),
  '/api/v1/quotas': read('directory', (t) => get(`/api/v1/quotas?path=${t.dir}`), 'name'),
  '/api/v1/quotas from above': filtered((t) => get(`/api/v1/quotas?path=${t.parent}`), 'name'),
  '/api/v1/deleted': read('directory', (t) => get(`/api/v1/deleted?path=${t.dir}`), 'deletedName'),
  '/api/v1/undelete': change('directory', (t) => ['POST', '/api/v1/undelete', { id: t.deletedId, path: t.restored }]),
  '/api/v1/zone': read('file', (t) => get(`/api/v1/zone?path=${t.dir}/${FILE}`)),
  '/api/v1/rights': filtered((t) => get(`/api/v1/rights?path=${t.dir}/${FILE}`)),
  '/api/v1/open-files': filtered((t) => get(`/api/v1/open-files?path=${t.parent}`), 'name'),
  ...all('It streams what /api/v1/overview returns', api('updates events')),
  ...withoutSecrets(api('history timeline monitoring problems balance settings')),
  ...all(NO_FILE, `/* ${api('node node/history s3-keys s3-keys/revoke')}`),
  ...all(ADMINISTRATORS, api('support-bundle')),
};

export const RIGHTS: readonly RouteRight[] = [
  ['/*', 'stranger', 'GET /index.html'],
  ['/api/v1/s3-keys', 'user', 'POST /api/v1/s3-keys'],
  ['/api/v1/s3-keys/revoke', 'user', 'POST /api/v1/s3-keys/revoke'],
  ['/api/v1/undelete', 'user', 'POST /api/v1/undelete'],
  ...posts('zone balance'),
  ...gets('user', api('updates history events problems quotas space balance')),
  ...gets('user', api('rights open-files zone s3-keys deleted timeline monitoring node/history')),
  ...gets('administrator', api('settings node')),
  ...gets('superuser', api('support-bundle')),
];
